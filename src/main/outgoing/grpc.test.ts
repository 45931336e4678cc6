import { once } from 'node:events'
import { createServer, type ServerHttp2Stream } from 'node:http2'
import { connect, createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { GrpcConnection } from './grpc'
import { frame, GrpcCode, MessageReader } from './grpc-messages'

const CALL = { path: '/a.B/C', message: Buffer.from('hello'), metadata: {} }
const PATIENCE_MS = 30_000

/** The server is silent until `accept`. */
async function open(respond: (stream: ServerHttp2Stream) => void) {
  const server = createServer().on('stream', (stream: ServerHttp2Stream) => respond(stream.on('error', () => {})))
  const listener = createTcpServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const dial = (): Socket => connect((listener.address() as AddressInfo).port, '127.0.0.1')
  const grpc = new GrpcConnection({ authority: 'a', isSecure: false, dial, messageBytesMax: 9, sendsKeepalives: true })
  const [socket] = (await once(listener, 'connection')) as [Socket]
  onTestFinished(() => {
    grpc.close()
    listener.close()
  })
  return { grpc, socket, accept: () => server.emit('connection', socket) }
}

const replying =
  (body: Buffer, trailers?: Record<string, string>, status = 200) =>
  (stream: ServerHttp2Stream): void => {
    stream.resume().respond({ ':status': status }, { waitForTrailers: trailers !== undefined })
    stream.on('wantTrailers', () => stream.sendTrailers(trailers ?? {})).end(body)
  }
const succeed = replying(frame(CALL.message), { 'grpc-status': '0' })

async function all(messages: AsyncIterable<Buffer>): Promise<string[]> {
  const texts: string[] = []
  for await (const each of messages) texts.push(String(each))
  return texts
}

test('messages are the same wherever the stream is cut', () => {
  const bytes = Buffer.concat(['one', '', 'three'].map((text) => frame(Buffer.from(text))))
  for (let size = 1; size <= bytes.length; size += 1) {
    const [reader, read] = [new MessageReader(9), [] as Buffer[]]
    for (let at = 0; at < bytes.length; at += size) read.push(...reader.read(bytes.subarray(at, at + size)))
    expect(read.map(String)).toEqual(['one', '', 'three'])
  }
})

test.each([
  ['an error', replying(frame(CALL.message), { 'grpc-status': '9' }), GrpcCode.FAILED_PRECONDITION],
  ['no status', replying(frame(CALL.message)), GrpcCode.UNAVAILABLE],
  ['a large message', replying(frame(Buffer.alloc(10)), { 'grpc-status': '0' }), GrpcCode.RESOURCE_EXHAUSTED],
  ['a web server', replying(Buffer.from('<html>'), undefined, 404), GrpcCode.UNIMPLEMENTED],
  ['a reset', (stream: ServerHttp2Stream) => stream.close(2), GrpcCode.UNAVAILABLE],
  ['a lost connection', (stream: ServerHttp2Stream) => stream.session?.destroy(), GrpcCode.UNAVAILABLE],
])('%s fails a call and a stream', async (_what, respond, code) => {
  const { grpc, accept } = await open(respond)
  accept()
  const outcomes = await Promise.allSettled([grpc.unary(CALL, PATIENCE_MS), all(grpc.stream(CALL))])
  expect(outcomes).toMatchObject([{ reason: { code } }, { reason: { code } }])
})

test('a call that timed out before the connection was made is not sent later', async () => {
  const respond = vi.fn(succeed)
  const { grpc, accept } = await open(respond)
  await expect(grpc.unary(CALL, 1)).rejects.toMatchObject({ code: GrpcCode.DEADLINE_EXCEEDED })
  accept()
  expect([await grpc.unary(CALL, PATIENCE_MS), await all(grpc.stream(CALL))]).toEqual([CALL.message, ['hello']])
  expect(respond).toHaveBeenCalledTimes(2)
})

test('closing lets a call finish, then frees the socket', async () => {
  const { grpc, socket, accept } = await open((stream) => {
    grpc.close()
    succeed(stream)
  })
  accept()
  expect(await grpc.unary(CALL, PATIENCE_MS)).toEqual(CALL.message)
  await expect.poll(() => socket.destroyed).toBe(true)
})

test('a stream fails once a keepalive gets no reply', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const { grpc, accept } = await open(() => vi.advanceTimersByTime(13_000))
  grpc.onLost = vi.fn()
  accept()
  await expect(all(grpc.stream(CALL, new AbortController().signal))).rejects.toThrow('keepalive')
  expect(grpc.onLost).toHaveBeenCalledOnce()
})
