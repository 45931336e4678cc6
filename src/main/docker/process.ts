/** Runs a process in a container: in a running one, or in a temporary one. */
import { Duplex, type Readable } from 'node:stream'
import * as v from 'valibot'
import { fail, ok, t } from '#core/base'
import type { ScriptResult } from '../ssh'
import { NO_TIMEOUT, type DockerClient } from './client'
import type { Attempt } from './machine'
import { lackedProgramIn, withProgramsChecked } from './programs'

/** Marks the containers that Quorate has created. */
export const TEMPORARY_LABEL = 'dev.quorate.temporary'
const HEADER_BYTES = 8
const ATTACHED = { AttachStdin: true, AttachStdout: true, AttachStderr: true, Tty: false }
const createdSchema = v.object({ Id: v.pipe(v.string(), v.hexadecimal()) })
const exitSchema = v.pipe(v.string(), v.parseJson(), v.object({ StatusCode: v.number() }))

export interface ContainerProcess {
  /** Writes standard input, and reads standard output and error. Destroying it only closes the input. */
  readonly stream: Duplex
  /** Call it after the output has ended. */
  exitCode(): Attempt<number>
}

/** Returns a function that strips the frame headers from consecutive chunks. A header ends with a length. */
export function createUnframer(): (chunk: Buffer) => Buffer {
  let header = Buffer.alloc(0)
  let leftBytes = 0
  return (chunk) => {
    const payloads: Buffer[] = []
    for (let at = 0; at < chunk.length;) {
      const part = chunk.subarray(at, at + (leftBytes || HEADER_BYTES - header.length))
      at += part.length
      if (leftBytes > 0) {
        payloads.push(part)
        leftBytes -= part.length
      } else header = Buffer.concat([header, part])
      if (header.length < HEADER_BYTES) continue
      leftBytes = header.readUInt32BE(4)
      header = Buffer.alloc(0)
    }
    return Buffer.concat(payloads)
  }
}

function unframed(socket: Duplex): Duplex {
  const unframe = createUnframer()
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => void socket.resume(),
    write: (chunk: Buffer, _encoding, done) => void socket.write(chunk, () => done()),
    final: (done) => {
      socket.end()
      done()
    },
    destroy: (_error, done) => {
      socket.destroy()
      done()
    },
  })
  const end = (): void => void stream.push(null)
  socket.on('data', (chunk: Buffer) => stream.push(unframe(chunk)) || socket.pause())
  socket.on('end', end).on('close', end).on('error', end)
  return stream
}

/**
 * The command must reap its children. An orphan passes to the container's first process, and a database server in
 * that position may take its death for the crash of a backend.
 */
export async function exec(
  client: DockerClient,
  id: string,
  command: readonly string[],
  user = '',
): Attempt<ContainerProcess> {
  const body = { ...ATTACHED, Cmd: command, User: user }
  const created = await client.send({ method: 'POST', path: `/containers/${id}/exec`, body }, createdSchema)
  if (!created.ok) return created
  const path = `/exec/${created.value.Id}`
  const socket = await client.hijack(`${path}/start`, { Detach: false, Tty: false })
  if (!socket.ok) return socket
  const exitCode = async (): Attempt<number> => {
    const state = await client.get(`${path}/json`, v.object({ ExitCode: v.nullable(v.number()) }))
    if (!state.ok) return state
    const code = state.value.ExitCode
    return code === null ? fail('unreachable', t`The connection was lost before the command finished.`) : ok(code)
  }
  return ok({ stream: unframed(socket.value), exitCode })
}

/** The body of POST /containers/create. */
export interface ContainerSpec extends Readonly<Record<string, unknown>> {
  readonly Image: string
  readonly Entrypoint: readonly string[]
  readonly Labels?: Readonly<Record<string, string>>
  readonly HostConfig?: object
}

/** Resolves once the daemon is watching, so that the exit of a container that is removed at once is not missed. */
const watchExit = (client: DockerClient, id: string): Promise<ContainerProcess['exitCode']> =>
  new Promise((resolve) => {
    const path = `/containers/${id}/wait?condition=removed`
    const exit: Attempt<number> = client.stream({ method: 'POST', path, timeoutMs: NO_TIMEOUT }, async (body) => {
      resolve(() => exit)
      return v.parse(exitSchema, await tailOf(body, 4_096)).StatusCode
    })
    void exit.then(() => resolve(() => exit))
  })

/** Starts a container from a local image; the API pulls none. Docker removes the container when it ends. */
export async function runContainer(
  client: DockerClient,
  spec: ContainerSpec,
): Attempt<ContainerProcess & { readonly id: string }> {
  const body = {
    ...ATTACHED,
    OpenStdin: true,
    StdinOnce: true,
    Healthcheck: { Test: ['NONE'] },
    ...spec,
    // An image that Compose has built carries the project's label.
    Labels: { 'com.docker.compose.project': '', [TEMPORARY_LABEL]: 'true', ...spec.Labels },
    HostConfig: { AutoRemove: true, LogConfig: { Type: 'none' }, ...spec.HostConfig },
  }
  const created = await client.send({ method: 'POST', path: '/containers/create', body }, createdSchema)
  if (!created.ok) return created
  const id = created.value.Id
  const path = `/containers/${id}`
  const remove = () => client.send({ method: 'DELETE', path: `${path}?force=1&v=1` }, v.unknown())
  const socket = await client.hijack(`${path}/attach?stream=1&stdin=1&stdout=1&stderr=1`)
  if (!socket.ok) return remove().then(() => socket)
  const stream = unframed(socket.value)
  const exitCode = await watchExit(client, id)
  const started = await client.send({ method: 'POST', path: `${path}/start`, timeoutMs: 60_000 }, v.unknown())
  if (started.ok) return ok({ id, stream, exitCode })
  stream.destroy()
  return remove().then(() => started)
}

async function tailOf(stream: Readable, charactersMax: number): Promise<string> {
  let text = ''
  for await (const part of stream.setEncoding('utf8') as AsyncIterable<string>) {
    text += part
    // Only the start of a line may show that it holds a secret, so a cut line is dropped.
    if (text.length > charactersMax) text = text.slice(-charactersMax).replace(/^.*/, '')
  }
  return text
}

/**
 * Sends the input to a shell, and returns the exit code and the end of the output. An abort does not end the process.
 */
export async function collect(
  process: ContainerProcess,
  signal: AbortSignal,
  { input = '', charactersMax = 256 * 1024 } = {},
): Attempt<ScriptResult> {
  const abort = (): void => void process.stream.destroy()
  signal.addEventListener('abort', abort)
  if (signal.aborted) abort()
  else process.stream.end(withProgramsChecked(input))
  const output = await tailOf(process.stream, charactersMax).catch(() => null)
  signal.removeEventListener('abort', abort)
  if (output === null) return fail('unreachable', t`The command did not finish in time.`)
  const lacked = lackedProgramIn(output)
  if (lacked)
    return fail(
      'bad-answer',
      t`The container’s image lacks the program ${lacked}.`,
      t`Add it, or BusyBox, to the image.`,
    )
  const exitCode = await process.exitCode()
  return exitCode.ok ? ok({ exitCode: exitCode.value, output }) : exitCode
}
