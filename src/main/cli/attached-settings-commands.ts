/** `quorate cluster canary`, `depends` and `add-address`: settings of an attached cluster. */
import path from 'node:path'
import type { Command } from 'commander'
import * as v from 'valibot'
import { lookUpCluster, splitAddresses } from '#core/base'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import type { CanaryStatus } from '#contract/canary'
import { givenEndpointSchema } from '#contract/engines'
import { engineOf, ENGINES } from '#console/engines'
import { clusterOutcome, formatDependencySuggestion, publicIdentity } from './attached-clusters'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { engineTokenFile, secretFileOf, tokenFileOption, type SecretFlags } from './engine-token'
import { findCluster } from './find-cluster'
import { must, failed, type Outcome } from './outcome'
import { proxyOffers } from './proxy-offers'
import { readPassword } from './password-file'
import { formatColumns } from './columns'
import { isRemote } from './running-console'

interface Flags extends SecretFlags {
  readonly data: string
  readonly on?: string
  readonly none?: boolean
}

const usageError = (message: string, hint: string): Outcome => failed({ code: 'usage', message, hint })

function formatCanaryStatus(name: string, { isOn, target, isInMemory, result }: CanaryStatus): string {
  if (!isOn) return `The canary of ${name} is off.`
  const last =
    result === null
      ? 'The canary is not writing now: it is waiting for a leader that accepts writes.'
      : result.outcome === 'confirmed'
        ? `The canary's last write was confirmed in ${result.latencyMs} ms.`
        : result.outcome === 'blocked'
          ? "The canary's last write is blocked."
          : `The canary's last write ${result.outcome === 'failed' ? 'failed' : 'was rejected'}: ${result.error}`
  return [
    `The canary of ${name} is on, and writes ${target}.`,
    last,
    ...(isInMemory
      ? ['This console has no secret store, so you will need to switch the canary on again after the console restarts.']
      : []),
  ].join('\n')
}

async function runCanary(
  context: Context<Flags>,
  name: string,
  requestedState: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<Outcome> {
  const { flags } = context
  if (requestedState !== undefined && requestedState !== 'on' && requestedState !== 'off')
    return usageError("The canary's state must be on or off.", `For example: quorate cluster canary ${name} on`)
  const file = engineTokenFile(flags) ?? flags.passwordFile
  if (requestedState !== 'on' && (flags.user ?? file) !== undefined)
    return usageError('Credentials apply only when the canary is switched on.', 'Add "on" after the cluster name.')
  const read = must(await readPassword(file))
  // The password in the environment may belong to the monitoring user, so it is used only together with --user.
  const password = read ?? (flags.user === undefined ? undefined : environment['QUORATE_PASSWORD'])
  const cluster = await context.cluster('attached')
  const [clusterId, engine] = [cluster.id, engineOf({ engine: cluster.kind ?? '' })]
  // The token in the environment is the monitor's, or the operator's own.
  const tokenHint = engine?.tokenVariable && 'Specify a dedicated token for the canary with --token-file FILE.'
  if (tokenHint && flags.user !== undefined)
    return usageError(`${engine.name} authenticates with a token, not a user.`, tokenHint)
  must(secretFileOf(engine, flags))
  const user = flags.user ?? (password === undefined ? undefined : engine?.defaultUser)
  if (user === undefined && password !== undefined)
    return usageError('A password requires a user.', 'Specify the user with --user NAME.')
  const auth = user === undefined ? null : { user, password: password ?? '' }
  const status = await (requestedState === 'on'
    ? context.attempt('canary.start', {
        clusterId,
        auth,
        ...(file !== undefined && !isRemote() && { passwordFile: path.resolve(file) }),
      })
    : context.attempt(requestedState === 'off' ? 'canary.stop' : 'canary.status', { clusterId }))
  if (!status.ok && tokenHint && requestedState === 'on' && !password && engine.canaryTarget !== undefined)
    return failed({ ...status.error, hint: tokenHint })
  return status.ok
    ? clusterOutcome(formatCanaryStatus(cluster.name, status.value), cluster, { canary: status.value })
    : failed(status.error)
}

async function runDepends(context: Context<Flags>): Promise<Outcome> {
  const { on, none } = context.flags
  if (on !== undefined && none === true)
    return usageError('--on and --none are mutually exclusive.', 'Specify only one of them.')
  const cluster = await context.cluster('attached')
  const listed = await context.call('clusters.list', {})
  const find = (text: string | null | undefined) => lookUpCluster(listed, text)
  const named = on === undefined ? null : must(findCluster(listed, on))
  if (on !== undefined || none === true)
    await context.call('dependencies.set', { clusterId: cluster.id, on: named?.id ?? null })
  const now = await context.call('dependencies.get', { clusterId: cluster.id })
  const [other, suggested] = [find(now.on), find(now.suggested)]
  const lines = [
    `${cluster.name} depends on ${other?.name ?? 'no other cluster'}.`,
    ...(suggested ? [formatDependencySuggestion(cluster, suggested)] : []),
  ]
  return clusterOutcome(lines.join('\n'), cluster, {
    dependsOn: other ? publicIdentity(other) : null,
    suggested: suggested ? publicIdentity(suggested) : null,
  })
}

async function addAddress(context: Context, _cluster: string, text: string): Promise<Outcome> {
  const cluster = await context.cluster('attached')
  const [endpoint, another] = splitAddresses(text)
  if (another !== undefined) return usageError('More than one address was specified.', 'Add one address at a time.')
  if (!v.is(givenEndpointSchema, endpoint))
    return usageError('The address is not in host:port format.', 'For example: db2.example.com:5432')
  await context.call('engines.addEndpoint', { clusterId: cluster.id, endpoint }, { timeoutMs: VIA_SSH_TIMEOUT_MS })
  const added = `${endpoint} is now monitored as a member of ${cluster.name}.`
  return clusterOutcome([added, ...(await proxyOffers(context, cluster.id))].join('\n'), cluster)
}

const CLUSTER = ['<cluster>', 'name or id of an attached cluster'] as const

export function attachedSettingCommands(environment: NodeJS.ProcessEnv): Command[] {
  return [
    defineCommand({
      name: 'canary',
      description: 'verify writes with a canary write to the leader every 5 s; off by default',
      intent: (_flags, [, state]) => (state === undefined ? 'reads' : 'saves'),
      run: (context: Context<Flags>, name: string, state?: string) => runCanary(context, name, state, environment),
    })
      .argument(...CLUSTER)
      .argument('[on|off]', "omit to show the canary's current state")
      .option('--user <name>', 'dedicated canary user, with write access to the key or table below')
      .option('--password-file <file>', "file containing the user's password; default: QUORATE_PASSWORD")
      .addOption(tokenFileOption("file containing the canary's token, for engines that use tokens"))
      .addHelpText(
        'after',
        `\nWhat the canary writes:\n${formatColumns(ENGINES.flatMap(({ name, canaryTarget }) => (canaryTarget === undefined ? [] : [[`  ${name}`, canaryTarget]])))}`,
      ),
    defineCommand({
      name: 'depends',
      description: 'show or set the cluster that this one depends on; the lower fault tolerance of the two applies',
      intent: ({ on, none }) => (on !== undefined || none ? 'saves' : 'reads'),
      run: runDepends,
    })
      .argument(...CLUSTER)
      .option('--on <other>', 'name of the cluster that this one depends on')
      .option('--none', 'remove the dependency'),
    defineCommand({
      name: 'add-address',
      description: 'monitor a member whose address the other members do not report',
      intent: 'saves',
      run: addAddress,
    })
      .argument(...CLUSTER)
      .argument('<address>', "the member's host:port; Quorate polls it with the cluster's credentials"),
  ]
}
