/**
 * Where a daemon listens, as in DOCKER_HOST: `unix://PATH`, `npipe://PATH`, `ssh://HOST[/PATH]`, or `tcp://HOST:PORT`,
 * to which `?certs=DIRECTORY` adds TLS.
 */
import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import path from 'node:path'
import * as v from 'valibot'
import { hostOf } from '#contract/loopback'
import { fail, ok, t, type Result } from '#core/base'
import { readTextFile } from '../text-file'
import { DEFAULT_SOCKET } from './socket'

export type Endpoint =
  | { readonly kind: 'file'; readonly path: string }
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number; readonly certs: string | null }
  /** Without a path, the host's own environment and context decide. */
  | { readonly kind: 'ssh'; readonly host: string; readonly path: string | null }

const CONFIG_BYTES_MAX = 1024 * 1024
const configSchema = v.object({ currentContext: v.optional(v.string()) })
const contextSchema = v.object({ Endpoints: v.object({ docker: v.object({ Host: v.string() }) }) })

export function parseEndpoint(text: string): Result<Endpoint, 'unreachable'> {
  const [, scheme, authority = '', file] = /^(\w+):\/\/([^/]*)(\/.+)?\/?$/.exec(text) ?? []
  const url = URL.parse(text)
  if (scheme === 'unix' && !authority && file) return ok({ kind: 'file', path: file })
  if (scheme === 'npipe' && file) return ok({ kind: 'file', path: file.replaceAll('/', '\\') })
  if (scheme === 'ssh' && authority)
    return ok({ kind: 'ssh', host: /:\d+$/.test(authority) ? `ssh://${authority}` : authority, path: file ?? null })
  if (scheme === 'tcp' && url?.hostname) {
    const certs = url.searchParams.get('certs')
    return ok({ kind: 'tcp', host: hostOf(url), port: Number(url.port) || (certs ? 2376 : 2375), certs })
  }
  return fail(
    'unreachable',
    t`${text} is not the address of a Docker daemon.`,
    t`Use unix://PATH, npipe://PATH, tcp://HOST:PORT or ssh://HOST.`,
  )
}

/** The daemon on an SSH host. `socket` is a `unix://` address there. */
export const endpointOn = (host: string, socket = ''): string =>
  `ssh://${host.replace(/^ssh:\/\//, '')}${socket.startsWith('unix://') ? socket.slice('unix://'.length) : ''}`

async function readJson<Schema extends v.GenericSchema>(
  file: string,
  schema: Schema,
): Promise<v.InferOutput<Schema> | null> {
  const text = await readTextFile(file, { bytesMax: CONFIG_BYTES_MAX })
  const json = v.safeParse(v.pipe(v.string(), v.parseJson()), text.ok ? text.value : '')
  const parsed = v.safeParse(schema, json.output)
  return parsed.success ? parsed.output : null
}

const withCerts = (host: string, directory: string): string =>
  host.startsWith('tcp://') ? `${host}?certs=${encodeURIComponent(path.resolve(directory))}` : host

/** Chooses the daemon as the `docker` command does. It reads files, and opens no connection. */
export async function defaultEndpoint(
  environment: NodeJS.ProcessEnv,
  platform = process.platform,
): Promise<Result<string, 'unreachable'>> {
  const { DOCKER_HOST, DOCKER_CONTEXT, DOCKER_CONFIG, DOCKER_TLS_VERIFY, DOCKER_CERT_PATH } = environment
  const directory = DOCKER_CONFIG || path.join(homedir(), '.docker')
  if (DOCKER_HOST) return ok(DOCKER_TLS_VERIFY ? withCerts(DOCKER_HOST, DOCKER_CERT_PATH || directory) : DOCKER_HOST)
  const name = DOCKER_CONTEXT || (await readJson(path.join(directory, 'config.json'), configSchema))?.currentContext
  if (!name || name === 'default')
    return ok(platform === 'win32' ? 'npipe:////./pipe/docker_engine' : `unix://${DEFAULT_SOCKET}`)
  const id = hash('sha256', name)
  const context = await readJson(path.join(directory, 'contexts', 'meta', id, 'meta.json'), contextSchema)
  if (context === null)
    return fail('unreachable', t`The Docker context ${name} does not exist.`, t`See \`docker context ls\`.`)
  const certs = path.join(directory, 'contexts', 'tls', id, 'docker')
  const host = context.Endpoints.docker.Host
  return ok(existsSync(certs) ? withCerts(host, certs) : host)
}
