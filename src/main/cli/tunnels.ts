/** The route from this process to a cluster's members, held while a command needs it. */
import path from 'node:path'
import { Option } from 'commander'
import {
  isControlPlane,
  kubernetesAddressesOf,
  placeholderEndpoint,
  usesKubeconfig,
  type Route,
  type Target,
} from '#contract/engines'
import { KUBERNETES_SCHEME, ok, type Result } from '#core/base'
import { engineOf, tunnelsTo, type Tunnels } from '#console/engines'
import { Daemons } from '../docker'
import { Kubernetes } from '../kubernetes'
import { openConnectionPool, removeStaleTunnels, Tunnels as SshTunnels } from '../ssh'
import { failed, type Outcome } from './outcome'
import { isRemote } from './running-console'
import type { SshFlags } from './ssh-options'
import { createTerminalPrompts } from './ssh-prompts'

export const kubeconfigOption = (): Option =>
  new Option(
    '--kubeconfig <file>',
    'the kubeconfig for k8s:// addresses; default: KUBECONFIG, or ~/.kube/config; saved with the cluster',
  )

/** Returns the files with absolute paths, because the console has its own environment and working directory. */
export function kubeconfigOf(
  route: Route,
  flag: string | undefined,
  environment: NodeJS.ProcessEnv,
): Pick<Route, 'kubeconfig'> {
  const listed = flag ?? (usesKubeconfig(route) && !isRemote() ? environment['KUBECONFIG'] : undefined)
  const files = (listed ?? '').split(path.delimiter).flatMap((each) => (each ? [path.resolve(each)] : []))
  return files.length === 0 ? {} : { kubeconfig: files.join(path.delimiter) }
}

/** Names the context and the namespace, so that an attached cluster does not follow `kubectl config use-context`. */
export async function withNamedContext(target: Target): Promise<Target> {
  const kubernetes = new Kubernetes({ mayRun: () => Promise.resolve(false) })
  const [address, engine] = [kubernetesAddressesOf(target)[0], engineOf(target)]
  const scope = address === undefined ? null : await kubernetes.resolve(address, target.kubeconfig ?? null)
  if (!scope?.ok || engine === null) return target
  const { context, defaultNamespace } = scope.value
  if (!isControlPlane(target)) return { ...target, via: `${KUBERNETES_SCHEME}${context}/${defaultNamespace}` }
  const options = { ...target.options, context }
  return { ...target, options, endpoints: [placeholderEndpoint(engine, options)] }
}

type Consent = Pick<SshFlags, 'acceptNew' | 'allowCommands'>

/** Logs in first, and fails if that does, because no member is reachable then. `tunnels` is null if none is needed. */
export async function useTunnels<Value>(
  route: Route,
  { acceptNew = false, allowCommands = false }: Consent,
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels | null) => Promise<Result<Value>>,
): Promise<Result<Value>> {
  if (route.via === undefined && !route.compose && !route.addressMap && !usesKubeconfig(route)) return use(null)
  removeStaleTunnels()
  const questions = createTerminalPrompts(allowCommands, dataDirectory)
  const network = openConnectionPool({ config: route.sshConfig ?? null, questions, acceptNew })
  const kubernetes = new Kubernetes({ mayRun: (prompt) => questions.mayRun(prompt) })
  // The user has named the daemon in this command.
  const daemons = new Daemons({ isAllowed: () => true, tunnels: (via) => new SshTunnels(network, via) })
  try {
    const tunnels = tunnelsTo(route, { tunnels: (via) => new SshTunnels(network, via), kubernetes, daemons })
    const connected = await tunnels?.connectHost()
    return connected?.ok === false ? connected : await use(tunnels)
  } finally {
    daemons.close()
    network.close()
    kubernetes.close()
  }
}

/** The same, for work that ends in the outcome of a command. */
export async function withTunnels(
  route: Route,
  consent: Consent,
  dataDirectory: string | undefined,
  use: (tunnels: Tunnels | null) => Promise<Outcome>,
): Promise<Outcome> {
  const result = await useTunnels(route, consent, dataDirectory, async (tunnels) => ok(await use(tunnels)))
  return result.ok ? result.value : failed(result.error)
}
