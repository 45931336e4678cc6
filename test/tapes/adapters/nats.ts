import type { MemberConnection } from '#console/engines/connection/member-connection'
import type { Wire } from '#console/engines/drivers/nats/wire'
import type { Deck, Playback } from '../deck'
import { Session, unreachable } from './session'

interface Reply {
  readonly text: string | null
  /** The server announces it between replies. */
  readonly isLameDuck: boolean
}

/** It is new at each start. */
const SERVER_ID = /(?<=^\$SYS\.REQ\.SERVER\.)[^.]+/

function decodeVarz(json: string, { retime }: Playback): Reply {
  const { text, isLameDuck }: Reply = JSON.parse(json)
  const toPresent = (time: string): string => new Date(retime(Date.parse(time))).toISOString()
  return { text: text?.replace(/(?<="now":\s*")[^"]+/, toPresent) ?? null, isLameDuck }
}

export function nats(deck: Deck, transport: MemberConnection, open: () => Wire): Pick<Wire, keyof Wire> {
  const session = new Session<Wire>(deck, 'nats', transport)
  let real: Wire | undefined
  async function connect(): Promise<Wire> {
    real = open()
    await real.info
    return real
  }
  /** A server that turns a new client away still serves the others. */
  const greet = <Value>(request: string, send: (wire: Wire) => Promise<Value>): Promise<Value> =>
    session.request(send, { request, outcomeOf: () => 'rejected', unavailable: unreachable })
  return {
    info: session.connect(connect).then(() => greet('INFO', (wire) => wire.info)),
    isLameDuck: false,
    upgradeToTls: (info) => greet('(tls)', (wire) => wire.upgradeToTls(info)),
    logIn: () => greet('CONNECT', (wire) => wire.logIn()),
    // It only follows a request that hangs, which the tape shows already.
    ping: async () => real?.ping(),
    async request(subject, body) {
      const send = async (wire: Wire) => ({ text: await wire.request(subject, body), isLameDuck: wire.isLameDuck })
      const { text, isLameDuck } = await session.request<Reply>(send, {
        request: `${subject.replace(SERVER_ID, '*')} ${body}`,
        ...(subject.endsWith('.VARZ') && { decode: decodeVarz }),
        unavailable: () => ({ text: null, isLameDuck: false }),
      })
      if (subject.endsWith('.VARZ')) this.isLameDuck ||= isLameDuck
      return text
    },
    close() {
      session.close()
      real?.close()
    },
  }
}
