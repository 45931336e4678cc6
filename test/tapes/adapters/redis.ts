import type { MemberConnection } from '#console/engines/connection/member-connection'
import { ErrorReply, type RedisConnection } from '#console/engines/drivers/redis/connection'
import { ALL_BUT_PASSWORDS } from '#console/engines/drivers/redis/readiness/passwords'
import type { Deck, Playback } from '../deck'
import { Session } from './session'

const NEWER_THAN_TAPES = /^(client list.*|command info .*|info commandstats|hello 2 setname .*)$/

/**
 * Older tapes have all settings in one reply, which answers the first of today's requests for them. It also has the
 * passwords, which no server sends any more.
 */
const [FIRST_SETTINGS, ...OTHER_SETTINGS] = ALL_BUT_PASSWORDS.map((glob) => `config get ${glob}`)
const withoutPasswords = (pairs: readonly string[]): string[] =>
  pairs.filter((_, at) => !/(pass|auth)$/.test(pairs[at - (at % 2)] ?? ''))

function decodeReply(name: string, text: string, { retime }: Playback): unknown {
  const reply = JSON.parse(text.replace(/(?<=server_time_usec:)\d+/, (us) => `${retime(Number(us) / 1_000)}000`))
  if (name !== 'time') return reply
  const clockMs = retime(reply[0] * 1_000 + reply[1] / 1_000)
  return [String(Math.floor(clockMs / 1_000)), String((clockMs % 1_000) * 1_000)]
}

export async function redis(
  deck: Deck,
  subscriber: { readonly transport: MemberConnection; onMessage: (message: string) => void },
  open: () => Promise<RedisConnection>,
): Promise<RedisConnection> {
  const { transport, onMessage } = subscriber
  const session = new Session<RedisConnection>(deck, 'redis', transport, (error) => error instanceof ErrorReply)
  let hasSubscribed = false
  subscriber.onMessage = (message) => {
    deck.push?.(session.peer, message)
    if (hasSubscribed) onMessage(message)
  }
  await session.connect(open, subscriber.onMessage)
  return {
    isOpen: () => session.wire?.isOpen() ?? session.isOpen,
    call: (...command) => {
      const [name] = command
      hasSubscribed ||= name === 'psubscribe'
      const request = (name === 'auth' ? command.slice(0, -1) : command).join(' ')
      return session.request((wire) => wire.call(...command), {
        request: request === FIRST_SETTINGS ? 'config get *' : request,
        ifNeverSent: NEWER_THAN_TAPES.test(request) ? '' : OTHER_SETTINGS.includes(request) ? [] : undefined,
        decode: (text, playback) =>
          request === FIRST_SETTINGS ? withoutPasswords(JSON.parse(text)) : decodeReply(name, text, playback),
        unavailable: () => {
          throw new ErrorReply(command, 'ERR unknown command')
        },
      })
    },
  }
}
