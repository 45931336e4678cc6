/** NATS with a console that may operate it, and a stream for the writer. */
import { onTestFinished } from 'vitest'
import type { Login } from '#contract/engines'
import { MemberConnection } from '#console/engines/connection/member-connection'
import { ProtocolClient } from '#console/engines/drivers/nats/protocol-client'
import { withTimeoutOr } from '#console/platform/time/with-timeout'
import { until } from '../../support/until'
import { APP, NAMES, Nats } from './nats'
import { OperatedConsole } from './operations'
import type { Store } from './operations-writer'
import { PATIENCE_MS } from './servers'

export const STREAM = 'WRITTEN'
/** A message that reaches a leader as it steps down gets no response. */
const ACKNOWLEDGEMENT_TIMEOUT_MS = 1_000

/** Each key is a subject. Each connection goes to the next server. */
function natsStore(nats: Nats): Store {
  let connections = 0
  return {
    async connect() {
      const endpoint = nats.endpointOf(NAMES[connections++ % NAMES.length] ?? '')
      const connection = new MemberConnection(endpoint, {
        tls: null,
        tunnel: null,
        mayChange: true,
        auth: { user: APP, password: APP },
      })
      const client = new ProtocolClient(connection)
      const ready = client.info.then(() => client.logIn())
      ready.catch(() => undefined)
      return {
        async write(key) {
          const request = ready.then(() => client.request(`written.${key}`, ''))
          const reply = await withTimeoutOr(request, ACKNOWLEDGEMENT_TIMEOUT_MS, null)
          if (reply === null || reply.includes('"error"')) throw new Error(`Not acknowledged: ${reply}`)
        },
        close: () => connection.close(),
      }
    },
    async readAll() {
      const { state } = await nats.request(`$JS.API.STREAM.INFO.${STREAM}`, { subjects_filter: 'written.*' })
      return Object.keys(state?.subjects ?? {}).map((subject) => subject.slice('written.'.length))
    },
  }
}

export async function operatedNats(operator?: Login, port: 'client' | 'monitoring' = 'client') {
  const nats = await Nats.start()
  onTestFinished(() => nats.close())
  await nats.request(`$JS.API.STREAM.CREATE.${STREAM}`, { name: STREAM, subjects: ['written.*'], num_replicas: 3 })
  const endpoints = NAMES.map((name) => nats.endpointOf(name, port))
  const target = { ...nats.target(), endpoints, ...(port === 'monitoring' && { auth: null }) }
  const quorate = await OperatedConsole.start({ target, ...(operator && { operator }) })
  /** `info` is the end of a subject, such as `STREAM.INFO.ORDERS`. */
  const leaderOf = (info = `STREAM.INFO.${STREAM}`): Promise<string> =>
    until('a leader', PATIENCE_MS, async () => (await nats.request(`$JS.API.${info}`)).cluster?.leader)
  return { nats, quorate, store: natsStore(nats), leaderOf }
}
