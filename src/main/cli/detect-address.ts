/** Completes HOST:PORT to an address by detecting its engine, as the window does. Detection sends no password. */
import * as v from 'valibot'
import { addressOf, endpointSchema } from '#contract/engines'
import { fail, lookUpCluster, ok, splitAddresses, type Result } from '#core/base'
import { connectToConsole } from '#console/command-socket'
import { detectEngineAtHost, engineOf, type Tunnels } from '#console/engines'
import { isRemote } from './running-console'
import { sshOptions } from './ssh-options'
import { kubeconfigOf, useTunnels } from './tunnels'
import { EXAMPLE_ADDRESS, isClientSetting, type TargetFlags } from './target'

const LIST_TIMEOUT_MS = 2_000
export const NAME_THE_ENGINE = `The engine of a cluster that is down cannot be detected. Specify the engine, as in ${EXAMPLE_ADDRESS}.`

/** A cluster may be named like an endpoint. Its name takes precedence. */
async function isClusterName(text: string, dataDirectory: string): Promise<boolean> {
  const client = await connectToConsole(dataDirectory)
  const listed = await client?.call('clusters.list', {}, { timeoutMs: LIST_TIMEOUT_MS })
  client?.close()
  return listed?.ok === true && lookUpCluster(listed.value, text) !== undefined
}

async function detect(
  endpoints: readonly string[],
  flags: TargetFlags,
  tunnels: Tunnels | null,
): Promise<Result<string>> {
  const { ca = null, cert: certificate = null, key = null, serverName = null } = flags
  // TLS options rule out plain text, whatever the server offers.
  const tls = (ca ?? certificate ?? key ?? serverName) === null ? null : { ca, certificate, key, serverName }
  const failures = []
  for (const endpoint of endpoints) {
    const detected = await detectEngineAtHost(endpoint, tls, tunnels, Date.now())
    const engine = detected.ok && detected.value.engine !== null ? engineOf({ engine: detected.value.engine }) : null
    if (detected.ok && engine !== null)
      return ok(addressOf(engine, endpoints.join(','), detected.value.isSecure || tls !== null))
    if (!detected.ok) failures.push(detected)
  }
  return (
    (failures.length === endpoints.length ? failures[0] : undefined) ??
    fail(
      'wrong-engine',
      `No supported engine was detected at ${endpoints.join(', ')}.`,
      `Check the port, specify --cert and --key if the server requires them, or specify the engine, as in ${EXAMPLE_ADDRESS}.`,
    )
  )
}

/** Returns any text other than a list of HOST:PORT unchanged. For a server, that too is a cluster's name. */
export async function withDetectedEngine(
  text: string,
  flags: TargetFlags,
  dataDirectory: string,
  environment: NodeJS.ProcessEnv,
): Promise<Result<string>> {
  const endpoints = splitAddresses(text)
  const isEndpoint = (each: string): boolean => v.is(endpointSchema, each)
  if (
    isRemote() ||
    isClientSetting(text) ||
    endpoints.length === 0 ||
    !endpoints.every(isEndpoint) ||
    (await isClusterName(text, dataDirectory))
  )
    return ok(text)
  const route = { ...sshOptions(flags), ...(flags.via !== undefined && { via: flags.via }) }
  return useTunnels(
    { ...route, ...kubeconfigOf(route, flags.kubeconfig, environment) },
    flags,
    dataDirectory,
    (tunnels) => detect(endpoints, flags, tunnels),
  )
}
