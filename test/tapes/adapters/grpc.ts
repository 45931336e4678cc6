import { Code, GrpcError, type GrpcChannel, type GrpcRequest } from '#main/outgoing/grpc'
import { deadlineExceeded } from '#main/outgoing/grpc/status'
import type { Deck } from '../deck'
import type { Outcome } from '../tape'

function outcomeOf(error: unknown): Outcome {
  const { code, details } = error as GrpcError
  if (code === Code.DEADLINE_EXCEEDED || code === Code.CANCELLED) return 'unanswered'
  return code === Code.UNAVAILABLE && !details.startsWith('etcdserver') ? 'broken' : 'rejected'
}

export function grpc(deck: Deck, endpoint: string, open: () => GrpcChannel): Omit<GrpcChannel, 'stream'> {
  const peer = `grpc ${endpoint}`
  // It connects only at its first call.
  const real = open()
  const send = real.unary.bind(real)
  const unary = (request: GrpcRequest): Promise<Buffer | GrpcError> =>
    deck
      .exchange<Buffer>({
        peer,
        request: request.path.endsWith('/Authenticate')
          ? request.path
          : `${request.path} ${Buffer.from(request.message).toString('hex')}`,
        send: () => send(request).then((reply) => (reply instanceof GrpcError ? Promise.reject(reply) : reply)),
        timeout: { ms: request.timeoutMs, error: deadlineExceeded },
        outcomeOf,
        concernsLogin: (error) => (error.includes('user name is empty') ? !request.metadata['token'] : undefined),
        encode: (reply) => JSON.stringify([...reply]),
        decode: (text) => Buffer.from(JSON.parse(text)),
        unavailable: () => {
          throw new GrpcError(Code.UNIMPLEMENTED, 'not recorded')
        },
      })
      .catch((error: GrpcError) => error)
  if (deck.isLive) return Object.assign(real, { unary })

  let stopListening: (() => void) | undefined
  function disconnect(): void {
    stopListening?.()
    stopListening = undefined
  }
  function onLost(): void {
    disconnect()
    channel.onLost?.()
  }
  const channel: Omit<GrpcChannel, 'stream'> = {
    onLost: undefined,
    get isConnected() {
      return stopListening !== undefined
    },
    async unary(request) {
      const reply = await unary(request)
      const hasResponded = !(reply instanceof GrpcError) || outcomeOf(reply) === 'rejected'
      if (hasResponded) stopListening ??= deck.listen?.(peer, { onLost })
      return reply
    },
    disconnect,
    close: disconnect,
  }
  return channel
}
