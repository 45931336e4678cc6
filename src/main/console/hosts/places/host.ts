/** A member that runs directly on a machine with a shell. */
import type { Service } from '#contract/operation-settings'
import { ok, type Result } from '#core/base'
import { NotSentError, probeWhile, runScript, type Connection } from '#main/ssh'
import type { Place } from './place'

export const hostPlace = (
  service: Service,
  connect: (service: Service) => Promise<Result<Pick<Connection, 'run'> & Partial<Pick<Connection, 'ping' | 'check'>>>>,
  state: Place['state'],
): Place => ({
  name: service.container ?? service.host,
  state,
  async read(script, signal, charactersMax) {
    const connection = await connect(service)
    return connection.ok ? ok(await runScript(connection.value, script, signal, { charactersMax })) : connection
  },
  readLogs: ({ readOnHost }) => readOnHost(service),
  async run({ script, signal, prelude }) {
    const connection = await connect(service)
    if (!connection.ok) throw new NotSentError(connection.error)
    const whole = prelude === undefined ? script : `${await prelude()}\n${script}`
    return probeWhile(connection.value, runScript(connection.value, whole, signal, { isSpared: prelude !== undefined }))
  },
  definition: () => Promise.resolve(ok(null)),
  peerName: () => Promise.resolve(ok(null)),
})
