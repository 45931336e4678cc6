/** One TCP connection to a port of a pod, carried by a WebSocket to the API server. */
import type { IncomingMessage } from 'node:http'
import { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'
import { ok, t } from '#core/base'
import { openWebSocket } from '../outgoing'
import { readText, REQUEST_TIMEOUT_MS, type ApiClient } from './client'
import { quote, type Attempt } from './failure'
import type { ApiObject } from './objects'

const PROTOCOL = 'v4.channel.k8s.io'
/** Each message starts with its channel. The first on each channel only repeats the port. */
const [DATA, ERROR] = [0, 1]
const PORT_BYTES = 2
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024

/** `onError` gets the kubelet's text, as when nothing listens on the port, before the stream ends. */
function streamOf(socket: WebSocket, onError: (text: string) => void): Duplex {
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => socket.resume(),
    write: (part: Buffer, _encoding, done) => socket.send(Buffer.concat([Buffer.of(DATA), part]), () => done()),
    final: (done) => {
      socket.close()
      done()
    },
    destroy: (error, done) => {
      socket.terminate()
      done(error)
    },
  })
  const opened = new Set<number | undefined>()
  socket.on('message', (message: Buffer) => {
    const [channel] = message
    const payload = message.subarray(opened.has(channel) ? 1 : 1 + PORT_BYTES)
    opened.add(channel)
    if (payload.length === 0) return
    if (channel === ERROR) {
      onError(quote(payload.toString().replace(/^.*(?=dial tcp)/s, '')))
      socket.terminate()
    } else if (channel === DATA && !stream.push(payload)) socket.pause()
  })
  socket.on('close', () => stream.push(null))
  return stream.on('error', () => undefined)
}

export async function forwardPort(
  client: ApiClient,
  { namespace, name }: ApiObject,
  port: number,
  onError: (text: string) => void,
): Promise<Attempt<Duplex>> {
  const what = {
    path: `/api/v1/namespaces/${namespace}/pods/${name}/portforward?ports=${port}`,
    privilege: t`get and create pods/portforward in namespace ${namespace}`,
  }
  return client.authenticated(async (credentials) => {
    const connection = await client.connect(credentials)
    const { path, headers } = client.requestOptions(credentials, what.path)
    const socket = await openWebSocket(`ws://${credentials.server.host}${path}`, connection, {
      protocol: PROTOCOL,
      headers: headers as Record<string, string>,
      timeoutMs: REQUEST_TIMEOUT_MS,
      maxPayload: MESSAGE_BYTES_MAX,
      perMessageDeflate: false,
    })
    const terminate = (): void => socket.terminate()
    client.signal.addEventListener('abort', terminate)
    socket.once('close', () => client.signal.removeEventListener('abort', terminate))
    return new Promise((resolve, reject) => {
      socket.on('error', reject)
      socket.once('open', () => resolve(ok(streamOf(socket, onError))))
      socket.once('unexpected-response', (_request: unknown, response: IncomingMessage) => {
        void readText(response)
          .then((text) => resolve({ ok: false, error: client.refusal(what, response.statusCode ?? 0, text) }), reject)
          .finally(terminate)
      })
    })
  })
}
