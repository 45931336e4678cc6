/** Handlers of contract/attaching.ts: the steps before there is a target. */
import type { attachingContract, Recognised } from '../../../contract/attaching'
import type { ReachCode, Target } from '../../../contract/engines'
import { fail, ok, type Result } from '../../../core/base'
import type { Handlers } from '../../../wire/handlers'
import { withPort } from './address'
import type { HeldSecrets } from './held'
import { loadTls } from './pem'
import { tunnelsTo, type EnginesPorts, type Tunnels } from './ports'
import { recognise } from './recognise'
import { survey } from './survey'
import { ENGINES } from './table'
import { throughTunnel } from './through'
import { readersOf, understand, unmasked } from './understand'

export const whatRuns = async (tunnels: Tunnels): ReturnType<typeof survey> => survey(tunnels, await readersOf(ENGINES))

/** Of a host without a port, the usual port of each engine is asked. */
async function whoAnswers(
  host: string,
  given: Target['tls'],
  tunnels: Tunnels | null,
  nowMs: number,
): Promise<Result<Recognised, ReachCode>> {
  const tls = await loadTls(given, nowMs)
  if (!tls.ok) return tls
  const reached = await tunnels?.reach()
  if (reached?.ok === false) return reached
  const hasPort = withPort(host, 0) === host
  const questions = hasPort
    ? [{ endpoint: host, engines: ENGINES }]
    : ENGINES.map((engine) => ({ endpoint: withPort(host, engine.defaultPort), engines: [engine] }))
  const answers = await Promise.all(
    questions.map(async ({ endpoint, engines }) => ({
      endpoint,
      ...(await throughTunnel(tunnels, endpoint, (tunnel) => recognise(endpoint, { tls: tls.value, tunnel }, engines))),
    })),
  )
  const found = answers.find(({ engine }) => engine !== null) ?? answers.find(({ trouble }) => trouble === null)
  if (found !== undefined)
    return ok({ engine: found.engine?.id ?? null, endpoint: found.endpoint, isSecure: found.isSecure })
  const trouble = (answers.find((each) => each.trouble?.code === 'wrong-engine') ?? answers[0])?.trouble
  return trouble && (hasPort || trouble.step !== 'tcp')
    ? fail(trouble.code, trouble.message, trouble.hint)
    : fail(
        'unreachable',
        `No engine answers at its usual port of ${host}.`,
        'Give the port too, or a host to go through.',
      )
}

export function attachingHandlers(ports: EnginesPorts, held: HeldSecrets): Handlers<typeof attachingContract> {
  const whole = async (text: string, id: string | undefined): Promise<string> =>
    unmasked(text, (await held.open(id))?.secrets ?? [])
  return {
    'engines.understand': async ({ text, held: before }) => {
      const {
        draft: { password = null, ...draft },
        failure,
        masked,
        secrets,
      } = understand(await whole(text, before), await readersOf(ENGINES))
      return ok({
        draft,
        failure,
        masked,
        hasPassword: password !== null,
        held: secrets.length === 0 && password === null ? null : await held.hold({ secrets, password }),
      })
    },
    'engines.locate': async ({ text: masked, held: id, ...way }) => {
      const [text, readers] = [await whole(masked, id), await readersOf(ENGINES)]
      const { engine } = understand(text, readers).draft
      return (
        (await readers.find((each) => each.engine.id === engine)?.locate?.(text, tunnelsTo(way, ports))) ??
        fail('not-found', 'The text names no store of addresses.', 'Give the address of one member.')
      )
    },
    'engines.recognise': ({ endpoint, tls, ...way }) => whoAnswers(endpoint, tls, tunnelsTo(way, ports), ports.nowMs()),
    'engines.survey': ({ via, sshConfig }) => whatRuns(ports.tunnels(via, sshConfig ?? null)),
  }
}
