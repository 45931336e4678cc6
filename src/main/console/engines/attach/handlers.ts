/** Handlers of the attaching contract: the steps before a target exists. */
import type { attachingContract, DetectedEngine } from '#contract/attaching'
import type { ConnectionErrorCode, Target } from '#contract/engines'
import { fail, ok, t, type Result } from '#core/base'
import { isLocalUser, type Handlers } from '#wire/handlers'
import { failAs } from '../connection/errors'
import { withPort } from './address'
import type { PendingSecrets } from './pending-secrets'
import { loadTls } from '../connection/tls'
import { tunnelsTo, type EnginesPorts, type Tunnels } from '../ports'
import { detectEngine } from './detect-engine'
import { scanHost } from './host-scan'
import { scanPods } from './pod-scan'
import { ENGINES } from '../driver-table'
import { withTunnel } from '../connection/tunnel'
import { loadEngineParsers, parsePastedInput, unmaskSecrets } from './parse-input'

/** Finds the engines on the SSH host, or in the pods, that the tunnels lead to. */
export async function findEnginesOnHost(tunnels: Tunnels | null): ReturnType<typeof scanHost> {
  const [reached, parsers] = await Promise.all([tunnels?.connectHost(), loadEngineParsers(ENGINES)])
  if (reached?.ok === false) return reached
  if (tunnels?.scope) return scanPods(tunnels.scope, tunnels, parsers)
  return tunnels && reached?.value ? scanHost(reached.value, tunnels, parsers) : ok([])
}

/** Detects the engine at an address. If it has no port, the default port of each engine is tried. */
export async function detectEngineAtHost(
  host: string,
  given: Target['tls'],
  tunnels: Tunnels | null,
  nowMs: number,
): Promise<Result<DetectedEngine, ConnectionErrorCode>> {
  const tls = await loadTls(given, nowMs)
  if (!tls.ok) return tls
  const reached = await tunnels?.connectHost()
  if (reached?.ok === false) return reached
  const hasPort = withPort(host, 0) === host
  const candidates = hasPort
    ? [{ endpoint: host, engines: ENGINES }]
    : ENGINES.map((engine) => ({ endpoint: withPort(host, engine.defaultPort), engines: [engine] }))
  const results = await Promise.all(
    candidates.map(async ({ endpoint, engines }) => ({
      endpoint,
      ...(await withTunnel(tunnels, endpoint, (tunnel) => detectEngine(endpoint, { tls: tls.value, tunnel }, engines))),
    })),
  )
  const found =
    results.find(({ engine }) => engine !== null) ?? results.find(({ connectionError }) => connectionError === null)
  if (found !== undefined)
    return ok({ engine: found.engine?.id ?? null, endpoint: found.endpoint, isSecure: found.isSecure })
  const connectionError = results[0]?.connectionError
  return connectionError && (hasPort || connectionError.step !== 'tcp')
    ? failAs(connectionError.code, connectionError)
    : fail(
        'unreachable',
        t`No supported engine is responding at its default port on ${host}.`,
        t`Add the port to the address, or specify a host to connect through.`,
      )
}

export function attachingHandlers(ports: EnginesPorts, held: PendingSecrets): Handlers<typeof attachingContract> {
  const restoreSecrets = async (text: string, id: string | undefined): Promise<string> =>
    unmaskSecrets(text, (await held.get(id))?.secrets ?? [])
  return {
    'engines.understand': async ({ text, held: before }) => {
      const {
        draft: { password = null, ...draft },
        failure,
        masked,
        secrets,
      } = parsePastedInput(await restoreSecrets(text, before), await loadEngineParsers(ENGINES))
      return ok({
        draft,
        failure,
        masked,
        hasPassword: password !== null,
        held: secrets.length === 0 && password === null ? null : await held.add({ secrets, password }),
      })
    },
    'engines.locate': async ({ text: masked, held: id, ...route }, { caller }) => {
      const [text, parsers] = [await restoreSecrets(masked, id), await loadEngineParsers(ENGINES)]
      const { engine } = parsePastedInput(text, parsers).draft
      return (
        (await parsers
          .find((each) => each.engine.id === engine)
          ?.locate?.(text, tunnelsTo(route, ports), isLocalUser(caller))) ??
        fail('not-found', t`The text does not specify a configuration store.`, t`Specify the address of one member.`)
      )
    },
    'engines.recognise': ({ endpoint, tls, ...route }) =>
      detectEngineAtHost(endpoint, tls, tunnelsTo(route, ports), ports.nowMs()),
    'engines.contexts': ({ kubeconfig = null }) => ports.kubernetes.contexts(kubeconfig),
    'engines.survey': (route) => findEnginesOnHost(tunnelsTo(route, ports)),
  }
}
