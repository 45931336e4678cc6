/** Refuses every call that would change how a declared cluster is configured. */
import type { ClusterInfo } from '../../../../contract/clusters'
import type { ConsoleContract } from '../../../../contract/console'
import { declaredError } from '../../../../contract/declared'
import type { CallName } from '../../../../contract/define'
import type { CallContext, Handlers } from '../../../../wire/handlers'

export const CONFIGURING_CALLS = [
  'clusters.rename',
  'clusters.group',
  'clusters.mark',
  'engines.authenticate',
  'engines.addEndpoint',
  'engines.detach',
  'canary.start',
  'canary.stop',
  'dependencies.set',
  'placement.set',
  'operations.setMode',
  'operations.setManager',
  'operations.setLogins',
  'operations.setService',
  'prometheus.set',
  'prometheus.remove',
  'health.setRule',
  'health.resetRule',
  'health.useRuleSet',
] as const satisfies readonly CallName<ConsoleContract>[]

type Handler = (input: { readonly clusterId?: string }, context: CallContext) => unknown

export function refusingDeclared(
  handlers: Handlers<ConsoleContract>,
  clusterOf: (clusterId: string) => ClusterInfo | null,
  file: string | undefined,
): Handlers<ConsoleContract> {
  if (file === undefined) return handlers
  const refusing = CONFIGURING_CALLS.map((name): [string, Handler] => [
    name,
    (input, context) => {
      const cluster = clusterOf(input.clusterId ?? '')
      return cluster?.isDeclared
        ? declaredError(`The cluster ${cluster.name}`, file)
        : (handlers[name] as Handler)(input, context)
    },
  ])
  return { ...handlers, ...Object.fromEntries(refusing) }
}
