/** A request that switches its connection to another protocol. */
import { request, type RequestOptions } from 'node:http'
import type { Duplex } from 'node:stream'
import { DeadlineError } from './errors'
import { readBody } from './exchange'

const REFUSAL_BYTES_MAX = 64 * 1024

type Refusal = { readonly status: number; readonly body: Buffer }

/** Resolves to null once `socket` carries the new protocol. In every other case the socket is destroyed. */
export async function upgrade(
  socket: Duplex,
  options: RequestOptions,
  body: string | undefined,
  timeoutMs: number,
): Promise<Refusal | null> {
  const sent = request({ ...options, createConnection: () => socket })
  const timer = setTimeout(() => sent.destroy(new DeadlineError(timeoutMs)), timeoutMs)
  return new Promise<Refusal | null>((resolve, reject) => {
    sent.on('error', reject).end(body)
    sent.on('upgrade', (_response, _socket, head) => {
      if (head.length > 0) socket.unshift(head)
      resolve(null)
    })
    sent.on('response', (response) => {
      const read = readBody(response, REFUSAL_BYTES_MAX).finally(() => socket.destroy())
      resolve(read.then((content) => ({ status: response.statusCode ?? 0, body: content })))
    })
  }).finally(() => clearTimeout(timer))
}
