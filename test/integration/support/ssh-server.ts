/** An SSH server in this process, for what a real one does not do on demand. */
import { writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import path from 'node:path'
import ssh2, { type AuthContext, type Connection as ClientConnection, type ServerConfig } from 'ssh2'
import { onTestFinished } from 'vitest'
import { ok } from '#core/base'
import { SshConnectionPool, NON_INTERACTIVE, type HostSettings, type Prompter, type Step } from '#main/ssh'
import { temporaryFolder } from './folders'

const { Server, utils } = ssh2

export interface TestServer {
  readonly settings: HostSettings
  readonly folder: string
  /** The ways to log in that were tried, in their order. */
  readonly logins: readonly string[]
}

export interface TestServerOptions extends Partial<ServerConfig> {
  /** Accepts or rejects one try to log in. Left out: everybody is let in by a key. */
  readonly login?: (context: AuthContext) => void
  readonly connected?: (client: ClientConnection) => void
}

/** ssh2 damages a key that begins with a zero byte: such a key is drawn again. */
export function makeKey(passphrase?: string): { readonly private: string; readonly public: string } {
  const key =
    passphrase === undefined
      ? utils.generateKeyPairSync('ed25519')
      : utils.generateKeyPairSync('ed25519', { passphrase, cipher: 'aes256-ctr', rounds: 1 })
  return utils.parseKey(key.private, passphrase) instanceof Error ? makeKey(passphrase) : key
}

const letIn = (context: AuthContext): void =>
  context.method === 'publickey' ? context.accept() : context.reject(['publickey'])

/** Its key is known, and there is one key to log in with. */
export async function startTestServer({
  login = letIn,
  connected = () => undefined,
  ...config
}: TestServerOptions = {}): Promise<TestServer> {
  const folder = temporaryFolder()
  const [hostKey, userKey] = [makeKey(), makeKey()]
  const logins: string[] = []
  const clients = new Set<ClientConnection>()
  const server = new Server({ hostKeys: [hostKey.private], ...config }, (client) => {
    clients.add(client)
    client
      .on('error', () => undefined)
      .on('close', () => clients.delete(client))
      .on('authentication', (context) => {
        logins.push(context.method)
        login(context)
      })
    connected(client)
  })
  onTestFinished(() => {
    server.close()
    for (const client of clients) client.end()
  })
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const [knownHosts, identity] = [path.join(folder, 'known_hosts'), path.join(folder, 'id')]
  writeFileSync(knownHosts, `[127.0.0.1]:${port} ${hostKey.public}\n`)
  writeFileSync(identity, userKey.private, { mode: 0o600 })
  return { folder, logins, settings: settingsOf(port, knownHosts, identity) }
}

interface Inside {
  readonly _protocol: {
    readonly _handlers: { GLOBAL_REQUEST: () => void }
    readonly _packetRW: {
      readonly write: { readonly allocStart: number; alloc(length: number): Buffer; finalize(packet: Buffer): Buffer }
    }
    readonly _cipher: { encrypt(packet: Buffer): void }
    requestSuccess(data: Buffer): void
  }
}

const GLOBAL_REQUEST = 80
export const field = (content: Buffer | string): Buffer => {
  const length = Buffer.alloc(4)
  length.writeUInt32BE(Buffer.byteLength(content))
  return Buffer.concat([length, Buffer.from(content)])
}

/** Says that the server has this key too. It resolves when the client has asked for a proof, and got a false one. */
export function claimKey(client: ClientConnection, publicKey: string): Promise<void> {
  const { _protocol: protocol } = client as unknown as Inside
  const { write } = protocol._packetRW
  const claim = Buffer.concat([
    Buffer.from([GLOBAL_REQUEST]),
    field('hostkeys-00@openssh.com'),
    Buffer.from([0]),
    field(Buffer.from(publicKey.split(' ')[1] ?? '', 'base64')),
  ])
  return new Promise((resolve) => {
    protocol._handlers.GLOBAL_REQUEST = () => {
      protocol.requestSuccess(field(Buffer.concat([field('ssh-ed25519'), field(Buffer.alloc(64, 1))])))
      resolve()
    }
    const packet = write.alloc(claim.length)
    packet.set(claim, write.allocStart)
    protocol._cipher.encrypt(write.finalize(packet))
  })
}

export const settingsOf = (port: number, knownHosts: string, identity: string): HostSettings => ({
  name: 'db1',
  address: '127.0.0.1',
  port,
  user: 'ops',
  via: [],
  proxyCommand: null,
  hostKeyAlias: null,
  identityFiles: [identity],
  identitiesOnly: true,
  identityAgent: null,
  certificateFiles: [],
  userKnownHostsFiles: [knownHosts],
  globalKnownHostsFiles: [],
  strictHostKeyChecking: 'yes',
  hashKnownHosts: false,
  updateHostKeys: true,
  namesAlgorithms: false,
  needsSystemSsh: null,
})

/** Writes the settings as a file for `ssh -F`, and returns its path. */
export function configOf(
  { address, port, user, identityFiles, userKnownHostsFiles }: HostSettings,
  ...more: readonly string[]
): string {
  const file = path.join(temporaryFolder(), 'config')
  writeFileSync(
    file,
    [
      `HostName ${address}`,
      `Port ${port}`,
      `User ${user}`,
      `IdentityFile ${identityFiles[0]}`,
      'IdentityAgent none',
      `UserKnownHostsFile ${userKnownHostsFiles[0]}`,
      ...more,
      '',
    ].join('\n'),
  )
  return file
}

/** Connects as a console does. */
export function openTestNetwork(
  settings: HostSettings,
  questions: Partial<Prompter> = {},
): { readonly network: SshConnectionPool; readonly steps: Step[] } {
  const steps: Step[] = []
  const network = new SshConnectionPool({
    config: null,
    resolve: () => Promise.resolve(ok(settings)),
    questions: { ...NON_INTERACTIVE, ...questions },
    onStep: (_host, step) => void steps.push(step),
  })
  onTestFinished(() => network.close())
  return { network, steps }
}
