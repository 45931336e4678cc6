import { MessageChannel } from 'node:worker_threads'
import { EventEmitter, once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import {
  channelPair,
  portChannel,
  socketChannel,
  webSocketChannel,
  type Channel,
  type PortLike,
  type WebSocketLike,
} from '#wire/channel'

/** Electron's MessagePortMain: events instead of values, and no addEventListener. */
class MainPort extends EventEmitter {
  peer: MainPort | null = null
  postMessage(message: unknown): void {
    const data: unknown = structuredClone(message)
    setImmediate(() => this.peer?.emit('message', { data, ports: [] }))
  }
  start(): void {}
  close(): void {
    setImmediate(() => this.peer?.emit('close'))
  }
}
const mainPorts = (): readonly [MainPort, MainPort] => {
  const [left, right] = [new MainPort(), new MainPort()]
  left.peer = right
  right.peer = left
  return [left, right]
}
const over = ([left, right]: readonly [PortLike, PortLike]): readonly [Channel, Channel] => [
  portChannel(left),
  portChannel(right),
]
const nodePorts = (): readonly [PortLike, PortLike] => {
  const { port1, port2 } = new MessageChannel()
  return [port1, port2] as unknown as readonly [PortLike, PortLike]
}

/** Of a browser or of the package `ws`: both are event targets. */
class WebSocketEnd extends EventTarget {
  peer: WebSocketEnd | null = null
  bufferedAmount = 0
  send(text: string): void {
    queueMicrotask(() => this.peer?.dispatchEvent(new MessageEvent('message', { data: text })))
  }
  close(): void {
    for (const each of [this, this.peer]) queueMicrotask(() => each?.dispatchEvent(new Event('close')))
  }
}
const channelOver = (socket: WebSocketEnd): Channel => webSocketChannel(socket as unknown as WebSocketLike)
const webSockets = (): readonly [WebSocketEnd, WebSocketEnd] => {
  const [left, right] = [new WebSocketEnd(), new WebSocketEnd()]
  left.peer = right
  right.peer = left
  return [left, right]
}
async function localSockets(): Promise<readonly [Channel, Channel]> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [far] = (await once(server, 'connection')) as [Socket]
  server.close()
  return [socketChannel(near), socketChannel(far)]
}

describe.each([
  ['in memory', channelPair],
  [
    'over a WebSocket',
    () => {
      const [left, right] = webSockets()
      return [channelOver(left), channelOver(right)] as const
    },
  ],
  ['over a local socket', localSockets],
  ['over a DOM-like MessagePort', () => over(nodePorts())],
  ['over a MessagePortMain', () => over(mainPorts())],
] as const)('a channel %s', (_name, make) => {
  it('carries values whole, 64-bit integers too, and in order', async () => {
    const [near, far] = await make()
    const heard: unknown[] = []
    far.onMessage((message) => void heard.push(message))
    near.post({ big: 2n ** 64n, bytes: new Uint8Array([1]) })
    near.post('second')
    await vi.waitFor(() => expect(heard).toEqual([{ big: 2n ** 64n, bytes: new Uint8Array([1]) }, 'second']))
    near.close()
    far.close()
  })

  it('tells both ends of its end once, and is silent after', async () => {
    const [near, far] = await make()
    const [nearEnded, farEnded, heard] = [vi.fn(), vi.fn(), vi.fn()]
    near.onClose(nearEnded)
    far.onClose(farEnded)
    far.onMessage(heard)
    near.close()
    near.close()
    near.post('late')
    await vi.waitFor(() => expect(farEnded).toHaveBeenCalledOnce())
    expect(nearEnded).toHaveBeenCalledOnce()
    expect(heard).not.toHaveBeenCalled()
  })

  it('keeps what arrives before there is a listener', async () => {
    const [near, far] = await make()
    near.post('early')
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)))
    const heard = vi.fn()
    far.onMessage(heard)
    await vi.waitFor(() => expect(heard).toHaveBeenCalledWith('early'))
    near.close()
    far.close()
  })

  it('ends on what cannot be sent, and throws nothing', async () => {
    const [near, far] = await make()
    const ended = vi.fn()
    near.onClose(ended)
    near.post({
      toJSON: () => {
        throw new Error('neither cloned nor written')
      },
    })
    expect(ended).toHaveBeenCalledOnce()
    far.close()
  })
})

describe('a channel over text', () => {
  it('ends with a peer that reads nothing', () => {
    const [socket] = webSockets()
    const terminate = vi.fn()
    socket.bufferedAmount = 64 * 1024 * 1024
    channelOver(Object.assign(socket, { terminate })).post('more')
    expect(terminate).toHaveBeenCalledOnce()
  })

  it.each(['{', new Uint8Array([1])])('ends on %s, which is no message', (data) => {
    const [socket] = webSockets()
    const [ended, heard] = [vi.fn(), vi.fn()]
    const channel = channelOver(socket)
    channel.onClose(ended)
    channel.onMessage(heard)
    socket.dispatchEvent(new MessageEvent('message', { data }))
    expect(ended).toHaveBeenCalledOnce()
    expect(heard).not.toHaveBeenCalled()
  })
})
