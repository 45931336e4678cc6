/** Requests to an instance's own ports, through the API server's proxy to pods. */
import * as v from 'valibot'
import { t, type Text } from '#core/base'
import { hasEnded, quote, type ApiResponse } from '#main/kubernetes'
import { connectionError, DriverError, type ConnectionError } from '#console/engines/connection/errors'
import { parseWithSchema } from '#console/engines/polling/bounded-json'
import { kubectl } from './address'
import { apiError, isInService, type Instance } from './cluster'
import { parseSample, type MetricsSample } from './instance-metrics'
import { instanceStatusSchema, type InstanceStatus } from './instance-status'

const TIMEOUT_MS = 5_000
const LACKS_TLS = /HTTP response to HTTPS client|does not look like a TLS handshake/
const NOT_RUNNING = /SQLSTATE 57P0[1-3]|no such file|connection refused|connection reset|unexpected EOF|bad connection/
const apiStatusSchema = v.pipe(v.string(), v.parseJson(), v.object({ kind: v.literal('Status'), message: v.string() }))

export function instanceError(
  { cluster, name }: Instance,
  reachability: 'refused' | 'timeout' | 'unknown' | 'stopped',
  message: Text,
): DriverError {
  const hint = t`See \`${kubectl(cluster.reference, 'describe', 'pod', name)}\`.`
  return new DriverError({
    ...connectionError('unreachable', reachability, 'status', message, hint),
    isBesideTunnel: true,
  })
}

/**
 * The kubelet probes the status port too. So while the pod is ready, the path from the API server is the suspect, and
 * only the other instances can show that this one has failed.
 */
export function statusPortError(instance: Instance): ConnectionError {
  const { cluster, name } = instance
  if (!isInService(cluster.view.pods?.get(name)))
    return instanceError(instance, 'timeout', t`The API server cannot reach port 8000 of ${name}.`).connectionError
  const message = t`The API server cannot reach port 8000 of ${name}, although the pod is ready.`
  const hint = t`Allow the API server to reach ports 8000 and 9187 in the network policy or firewall. Or specify a database login with pg_monitor, so that Quorate uses port-forward instead.`
  return { ...connectionError('unreachable', 'timeout', 'status', message, hint), intent: { isReportedReady: true } }
}

/** The port has no TLS. */
class PlainPortError extends Error {}

/** `reason` is the error that the instance manager got from its server. */
function serverError(instance: Instance, reason: string): DriverError {
  const message = t`PostgreSQL on ${instance.name} is not responding to its instance manager: ${quote(reason)}.`
  return instanceError(instance, NOT_RUNNING.test(reason) ? 'refused' : 'unknown', message)
}

/** Tells the failures of the API server from those of the pod, which it passes on. */
async function request(instance: Instance, scheme: string, port: number, path: string): Promise<ApiResponse> {
  const { cluster, name } = instance
  const { namespace } = cluster.reference
  const what = {
    path: `/api/v1/namespaces/${namespace}/pods/${scheme}:${encodeURIComponent(name)}:${port}/proxy${path}`,
    privilege: t`get pods/proxy in namespace ${namespace}`,
    timeoutMs: TIMEOUT_MS,
  }
  const response = await cluster.client.send(what)
  // After a silence, the check of the route finds out whether the API server responds.
  if (!response.ok && response.error.cause) throw instanceError(instance, 'timeout', t`${name} is not responding.`)
  if (!response.ok) throw apiError(response.error)
  const { status, text } = response.value
  if (status === 200) return response.value
  const ofApi = v.safeParse(apiStatusSchema, text)
  const { pods } = cluster.view
  const pod = pods?.get(name)
  if (!ofApi.success && status === 500) throw serverError(instance, text)
  if (ofApi.success && status === 404) throw instanceError(instance, 'refused', t`The pod ${name} was deleted.`)
  const reason = ofApi.success ? ofApi.output.message : text
  const isOfPod = reason.includes('error trying to reach service')
  if (LACKS_TLS.test(reason)) throw new PlainPortError(quote(reason))
  // The API server rejects the request for a pod that has no address.
  const isRejected = (ofApi.success && status === 400) || (isOfPod && NOT_RUNNING.test(reason))
  // A firewall that rejects packets looks the same, so Kubernetes must confirm that the instance is out of service.
  const isOut =
    (pods !== undefined && !isInService(pod)) || cluster.intentions.stopperOf(name, false, Date.now()) !== undefined
  if ((isRejected && isOut) || (isOfPod && pod && hasEnded(pod)))
    throw instanceError(instance, 'refused', t`The instance manager of ${name} is not running.`)
  if (isRejected || isOfPod) throw instanceError(instance, 'timeout', t`${name} is not responding.`)
  throw apiError(cluster.client.refusal(what, status, text))
}

/** Throws unless PostgreSQL runs there. */
async function readStatus(instance: Instance, scheme: string): Promise<InstanceStatus> {
  const { text } = await request(instance, scheme, 8000, '/pg/status')
  const status = parseWithSchema(v.pipe(v.string(), v.parseJson(), instanceStatusSchema), text)
  if (status.isPgRewindRunning) throw instanceError(instance, 'refused', t`${instance.name} is running pg_rewind.`)
  if (status.mightBeUnavailableMaskedError) throw serverError(instance, status.mightBeUnavailableMaskedError)
  if (status.systemID === '' || (status.isPrimary && status.currentLsn === null))
    throw instanceError(instance, 'unknown', t`The status of ${instance.name} is incomplete.`)
  return status
}

/** Create one per session. Before 1.24 the status port had no TLS, and a pod keeps its scheme until it is replaced. */
export function createStatusReader(): (instance: Instance) => Promise<InstanceStatus> {
  let scheme = 'https'
  return (instance) =>
    readStatus(instance, scheme).catch((error: unknown) => {
      if (!(error instanceof PlainPortError)) throw error
      scheme = 'http'
      return readStatus(instance, scheme)
    })
}

export async function readSample(instance: Instance): Promise<MetricsSample> {
  const scheme = instance.cluster.view.lastResource?.spec.monitoring?.tls?.enabled ? 'https' : 'http'
  const { text, dateMs } = await request(instance, scheme, 9187, '/metrics')
  return parseSample(text, dateMs, Date.now())
}
