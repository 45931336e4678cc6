/**
 * As much of AMQP 0-9-1 as confirmed publishes and a stuck consumer take. Unlike the management API, it is blocked by
 * alarms as applications are.
 */
import { connect, type Socket } from 'node:net'

const HEADER_BYTES = 7
const METHOD = 1
const FRAME_BYTES = 131_072

const short = (value: number): Buffer => Buffer.of(value >> 8, value)
const long = (value: number): Buffer => Buffer.concat([short(value >> 16), short(value)])
const text = (value: string): Buffer => Buffer.concat([Buffer.of(Buffer.byteLength(value)), Buffer.from(value)])

function frame(type: number, channel: number, ...parts: readonly Buffer[]): Buffer {
  const payload = Buffer.concat(parts)
  return Buffer.concat([Buffer.of(type), short(channel), long(payload.length), payload, Buffer.of(0xce)])
}

const method = (channel: number, classId: number, methodId: number, ...fields: readonly Buffer[]): Buffer =>
  frame(METHOD, channel, short(classId), short(methodId), ...fields)

async function* payloadsOf(socket: Socket): AsyncGenerator<Buffer, never> {
  let rest = Buffer.alloc(0)
  for await (const part of socket as AsyncIterable<Buffer>) {
    rest = Buffer.concat([rest, part])
    while (rest.length >= HEADER_BYTES && rest.length > HEADER_BYTES + rest.readUInt32BE(3)) {
      const end = HEADER_BYTES + rest.readUInt32BE(3)
      yield rest.subarray(HEADER_BYTES, end)
      rest = rest.subarray(end + 1)
    }
  }
  throw new Error('The connection has closed.')
}

export interface Channel {
  /** The server's properties, undecoded. */
  readonly greeting: string
  /** Rejects if the message is rejected or returned. */
  publish(queue: string, body: string): Promise<unknown>
  /** Subscribes with a prefetch of 1, and acknowledges nothing. */
  hoard(queue: string): Promise<unknown>
  /** The messages return to the queue when the connection closes. Each must fit in a frame. */
  readAll(queue: string): Promise<string[]>
}

/** Logs in as guest. */
export async function openChannel(socket: Socket, vhost: string): Promise<Channel> {
  const payloads = payloadsOf(socket)
  const next = async (): Promise<Buffer> => (await payloads.next()).value
  /** `expected` matches the class and method of the reply. */
  async function call(expected: RegExp, ...frames: readonly Buffer[]): Promise<Buffer> {
    socket.write(Buffer.concat(frames))
    const reply = await next()
    const name = `${reply.readUInt16BE(0)}.${reply.readUInt16BE(2)}`
    if (!expected.test(name)) throw new Error(`Method ${name}: ${reply.toString('latin1', 4)}`)
    return reply
  }
  const login = Buffer.from('\0guest\0guest')
  // The replies are start, tune, open-ok, channel.open-ok and confirm.select-ok.
  const greeting = await call(/10.10/, Buffer.from('AMQP\0\0\x09\x01'))
  await call(/10.30/, method(0, 10, 11, long(0), text('PLAIN'), long(login.length), login, text('en_US')))
  await call(
    /10.41/,
    method(0, 10, 31, short(1), long(FRAME_BYTES), short(0)),
    method(0, 10, 40, text(vhost), short(0)),
  )
  await call(/20.11/, method(1, 20, 10, text('')))
  await call(/85.11/, method(1, 85, 10, Buffer.of(0)))
  return {
    greeting: greeting.toString('latin1'),
    // The reply is basic.ack.
    publish: (queue, body) =>
      call(
        /60.80/,
        method(1, 60, 40, short(0), text(''), text(queue), Buffer.of(1)),
        frame(2, 1, short(60), short(0), long(0), long(Buffer.byteLength(body)), short(0)),
        ...(body.match(/[^]{1,32000}/g) ?? []).map((part) => frame(3, 1, Buffer.from(part))),
      ),
    async hoard(queue) {
      await call(/60.11/, method(1, 60, 10, long(0), short(1), Buffer.of(0)))
      await call(/60.21/, method(1, 60, 20, short(0), text(queue), text(''), Buffer.of(0), long(0)))
    },
    async readAll(queue) {
      const bodies: string[] = []
      // A header and a body follow get-ok (71), unlike get-empty (72).
      while ((await call(/60.7[12]/, method(1, 60, 70, short(0), text(queue), Buffer.of(0)))).readUInt16BE(2) === 71)
        bodies.push(String(await next().then(next)))
      return bodies
    },
  }
}

/** Publishes one mandatory message. False if it is rejected, returned or not confirmed in time. */
export function publish(port: number, vhost: string, queue: string, timeoutMs: number): Promise<boolean> {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true, signal: AbortSignal.timeout(timeoutMs) })
  return openChannel(socket, vhost)
    .then((channel) => channel.publish(queue, 'x'))
    .then(Boolean, () => false)
    .finally(() => socket.destroy())
}
