/**
 * As much of AMQP 0-9-1 as one confirmed publish takes. Unlike the management API, it is blocked by alarms as
 * applications are.
 */
import { connect } from 'node:net'

const HEADER_BYTES = 7
const METHOD = 1

const short = (value: number): Buffer => Buffer.of(value >> 8, value)
const long = (value: number): Buffer => Buffer.concat([short(value >> 16), short(value)])
const text = (value: string): Buffer => Buffer.concat([Buffer.of(Buffer.byteLength(value)), Buffer.from(value)])

function frame(type: number, channel: number, ...parts: readonly Buffer[]): Buffer {
  const payload = Buffer.concat(parts)
  return Buffer.concat([Buffer.of(type), short(channel), long(payload.length), payload, Buffer.of(0xce)])
}

const method = (channel: number, classId: number, methodId: number, ...fields: readonly Buffer[]): Buffer =>
  frame(METHOD, channel, short(classId), short(methodId), ...fields)

/** Publishes one mandatory message as guest. False if it is rejected, returned or not confirmed in time. */
export async function publish(port: number, vhost: string, queue: string, timeoutMs: number): Promise<boolean> {
  const login = Buffer.from('\0guest\0guest')
  // By the class and method of the server: start, tune, open-ok, channel.open-ok, confirm.select-ok.
  const replies: Readonly<Record<string, readonly Buffer[]>> = {
    '10.10': [method(0, 10, 11, long(0), text('PLAIN'), long(login.length), login, text('en_US'))],
    '10.30': [method(0, 10, 31, short(1), long(131_072), short(0)), method(0, 10, 40, text(vhost), short(0))],
    '10.41': [method(1, 20, 10, text(''))],
    '20.11': [method(1, 85, 10, Buffer.of(0))],
    '85.11': [
      method(1, 60, 40, short(0), text(''), text(queue), Buffer.of(1)),
      frame(2, 1, short(60), short(0), long(0), long(1), short(0)),
      frame(3, 1, Buffer.from('x')),
    ],
  }
  const socket = connect({ host: '127.0.0.1', port, noDelay: true, signal: AbortSignal.timeout(timeoutMs) })
  socket.write('AMQP\0\0\x09\x01')
  let rest = Buffer.alloc(0)
  try {
    for await (const part of socket as AsyncIterable<Buffer>) {
      rest = Buffer.concat([rest, part])
      while (rest.length >= HEADER_BYTES && rest.length > HEADER_BYTES + rest.readUInt32BE(3)) {
        const name =
          rest[0] === METHOD ? `${rest.readUInt16BE(HEADER_BYTES)}.${rest.readUInt16BE(HEADER_BYTES + 2)}` : ''
        const reply = replies[name]
        // 60.80 is basic.ack.
        if (reply === undefined) return name === '60.80'
        socket.write(Buffer.concat(reply))
        rest = rest.subarray(HEADER_BYTES + rest.readUInt32BE(3) + 1)
      }
    }
  } catch {
    // Refused, reset or timed out.
  }
  return false
}
