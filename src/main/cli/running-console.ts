/** Connects to a console that is running: the server that the command line selected, or that of a data directory. */
import { existsSync } from 'node:fs'
import { fail, ok, type Failure, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { standardInput } from '../terminal/input'

export interface Server {
  readonly url: string
  /** At most one of these two is set. */
  readonly token: string | undefined
  readonly tokenFile: string | undefined
  readonly caFile: string | undefined
  /** This program's version. */
  readonly version: string
}

const TOKEN_BYTES_MAX = 4_096

/** A process runs one command, so every connection of it goes to the same place. */
let selected: Server | null = null
let token: Promise<Result<string>> | undefined

let givenFlags: readonly string[] = []

/** The flags with which the user chose the console. They hold no secret. */
export const consoleFlags = (): readonly string[] => givenFlags

export function useServer(server: Server | null, flags: readonly string[] = []): void {
  givenFlags = flags
  selected = server
  token = undefined
}

/** True if the command works on a server. It must then neither read nor change the local data directory. */
export const isRemote = (): boolean => selected !== null

export const isDataMissing = (dataDirectory: string): boolean => !isRemote() && !existsSync(dataDirectory)

export const localOnly = (what: string): Failure => ({
  code: 'usage',
  message: `${what} works only on this machine, not through a server.`,
  hint: "Run the command on the server's host. To run it here, omit --server, and unset QUORATE_SERVER or add --data DIR.",
})

async function readToken({ token: given, tokenFile }: Server): Promise<Result<string>> {
  if (tokenFile === undefined)
    return given === undefined
      ? fail(
          'unauthorized',
          'A token is required to connect to a server.',
          'Set QUORATE_TOKEN, or specify --token-file FILE.',
        )
      : ok(given)
  const { readTextFile } = await import('../text-file')
  // The name is not repeated, since it may be the token itself.
  const text = await readTextFile(tokenFile, { bytesMax: TOKEN_BYTES_MAX, name: 'The token file', standardInput })
  return text.ok ? text : fail('usage', text.error.message, 'Specify a file that holds the token on one line.')
}

/** Returns null if no server is selected. */
export async function connectToServer(): Promise<Result<ConsoleClient> | null> {
  if (selected === null) return null
  // A pipe can be read only once.
  const secret = await (token ??= readToken(selected))
  if (!secret.ok) return secret
  const [{ dialServer }, { clientOver, outdatedServer }] = await Promise.all([
    import('../remote'),
    import('#wire/client'),
  ])
  const { url, caFile, version } = selected
  const dialed = await dialServer({ url, caFile, version, token: secret.value.trim(), withSites: true })
  return dialed.ok ? ok(clientOver(dialed.value.channel, outdatedServer(dialed.value.version))) : dialed
}

/** Returns null if no server is selected and no console runs on the data directory. */
export async function connectToRunning(dataDirectory: string): Promise<Result<ConsoleClient> | null> {
  if (isRemote()) return connectToServer()
  const client = await (await import('#console/command-socket')).connectToConsole(dataDirectory)
  return client && ok(client)
}

/** Returns the console's clock. A server's may differ from this machine's, and its observations would look stale. */
export async function clockOf(client: Pick<ConsoleClient, 'call'>): Promise<() => number> {
  const report = isRemote() ? await client.call('clusters.status', {}) : null
  const skewMs = report?.ok ? report.value.atMs - Date.now() : 0
  return () => Date.now() + skewMs
}
