/** `quorate cluster canary`, `depends` and `add-address`: settings of an attached cluster. */
import path from 'node:path'
import { Command } from 'commander'
import * as v from 'valibot'
import { lookUpCluster, splitAddresses } from '#core/base'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import type { CanaryStatus } from '#contract/canary'
import { givenEndpointSchema } from '#contract/engines'
import type { ConsoleClient } from '#wire/client'
import { engineOf, ENGINES } from '#console/engines'
import {
  clusterOutcome,
  formatDependencySuggestion,
  publicIdentity,
  withAttachedCluster,
  type AttachedCluster,
} from './attached-clusters'
import { engineTokenFile, secretFileOf, tokenFileOption, type SecretFlags } from './engine-token'
import { findCluster } from './find-cluster'
import { dataOption, jsonOption } from './flags'
import { failed, type Outcome, type Finish } from './outcome'
import { readPassword } from './password-file'
import { formatColumns } from './columns'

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
      ? 'It is not writing now: it is waiting for a leader that accepts writes.'
      : result.outcome === 'confirmed'
        ? `Its last write was confirmed in ${result.latencyMs} ms.`
        : result.outcome === 'blocked'
          ? 'Its last write is blocked.'
          : `Its last write ${result.outcome === 'failed' ? 'failed' : 'was rejected'}: ${result.error}`
  return [
    `The canary of ${name} is on, and writes ${target}.`,
    last,
    ...(isInMemory ? ['This console has no secret store. After a restart, switch the canary on again.'] : []),
  ].join('\n')
}

async function runCanary(
  name: string,
  requestedState: string | undefined,
  flags: Flags,
  environment: NodeJS.ProcessEnv,
): Promise<Outcome> {
  if (requestedState !== undefined && requestedState !== 'on' && requestedState !== 'off')
    return usageError('The canary is switched on or off.', `Write: quorate cluster canary ${name} on`)
  const file = engineTokenFile(flags) ?? flags.passwordFile
  if (requestedState !== 'on' && (flags.user ?? file) !== undefined)
    return usageError('Credentials apply only when the canary is switched on.', 'Add the word on.')
  const read = await readPassword(file)
  if (!read.ok) return failed(read.error)
  // The password in the environment may belong to the monitoring user, so it is used only together with --user.
  const password = read.value ?? (flags.user === undefined ? undefined : environment['QUORATE_PASSWORD'])
  return withAttachedCluster(
    flags.data,
    name,
    async (client, cluster) => {
      const [clusterId, engine] = [cluster.id, engineOf({ engine: cluster.kind ?? '' })]
      // The token in the environment is the monitor's, or the operator's own.
      const tokenHint = engine?.tokenVariable && 'Give the canary its own token with --token-file FILE.'
      if (tokenHint && flags.user !== undefined)
        return usageError(`${engine.name} takes a token, and no user.`, tokenHint)
      const fitting = secretFileOf(engine, flags)
      if (!fitting.ok) return failed(fitting.error)
      const user = flags.user ?? (password === undefined ? undefined : engine?.defaultUser)
      if (user === undefined && password !== undefined)
        return usageError('A password requires a user.', 'Name the user with --user NAME.')
      const auth = user === undefined ? null : { user, password: password ?? '' }
      const status = await (requestedState === 'on'
        ? client.call('canary.start', {
            clusterId,
            auth,
            ...(file !== undefined && { passwordFile: path.resolve(file) }),
          })
        : client.call(requestedState === 'off' ? 'canary.stop' : 'canary.status', { clusterId }))
      if (!status.ok && tokenHint && requestedState === 'on' && !password && engine.canaryTarget !== undefined)
        return failed({ ...status.error, hint: tokenHint })
      return status.ok
        ? clusterOutcome(formatCanaryStatus(cluster.name, status.value), cluster, { canary: status.value })
        : failed(status.error)
    },
    { savesChanges: requestedState !== undefined },
  )
}

async function runDepends(client: ConsoleClient, cluster: AttachedCluster, { on, none }: Flags): Promise<Outcome> {
  const listed = await client.call('clusters.list', {})
  if (!listed.ok) return failed(listed.error)
  const find = (text: string | null | undefined) => lookUpCluster(listed.value, text)
  const named = on === undefined ? null : findCluster(listed.value, on)
  if (named?.ok === false) return failed(named.error)
  const set =
    on !== undefined || none === true
      ? await client.call('dependencies.set', { clusterId: cluster.id, on: named?.value.id ?? null })
      : null
  const now = set?.ok === false ? set : await client.call('dependencies.get', { clusterId: cluster.id })
  if (!now.ok) return failed(now.error)
  const [other, suggested] = [find(now.value.on), find(now.value.suggested)]
  const lines = [
    `${cluster.name} depends on ${other?.name ?? 'no other cluster'}.`,
    ...(suggested ? [formatDependencySuggestion(cluster, suggested)] : []),
  ]
  return clusterOutcome(lines.join('\n'), cluster, {
    dependsOn: other ? publicIdentity(other) : null,
    suggested: suggested ? publicIdentity(suggested) : null,
  })
}

async function addAddress(client: ConsoleClient, cluster: AttachedCluster, text: string): Promise<Outcome> {
  const [endpoint, another] = splitAddresses(text)
  if (another !== undefined) return usageError('Several addresses are given.', 'Add one at a time.')
  if (!v.is(givenEndpointSchema, endpoint))
    return usageError('The address is not host:port.', 'For example: db2.example.com:5432')
  const added = await client.call(
    'engines.addEndpoint',
    { clusterId: cluster.id, endpoint },
    { timeoutMs: VIA_SSH_TIMEOUT_MS },
  )
  return added.ok
    ? clusterOutcome(`${endpoint} is observed as a member of ${cluster.name}.`, cluster)
    : failed(added.error)
}

export function attachedSettingCommands(
  dataDirectory: string,
  environment: NodeJS.ProcessEnv,
  finish: Finish,
): Command[] {
  const command = (name: string, description: string): Command =>
    new Command(name)
      .description(description)
      .argument('<cluster>', 'name or id of an attached cluster')
      .addOption(jsonOption())
      .addOption(dataOption(dataDirectory))
  return [
    command('canary', 'verify writes with a canary write to the leader every 5 s; off by default')
      .argument('[on|off]', 'default: show its state')
      .option('--user <name>', 'its own login, which may write the key or table below')
      .option('--password-file <file>', 'file with its password; default: QUORATE_PASSWORD')
      .addOption(tokenFileOption('file with its token, for an engine that takes one'))
      .addHelpText(
        'after',
        `\nWhat it writes:\n${formatColumns(ENGINES.flatMap(({ name, canaryTarget }) => (canaryTarget === undefined ? [] : [[`  ${name}`, canaryTarget]])))}`,
      )
      .action(async (name: string, requestedState: string | undefined, flags: Flags) =>
        finish(await runCanary(name, requestedState, flags, environment)),
      ),
    command('depends', 'show or set the cluster that this one depends on; the lower fault tolerance of the two applies')
      .option('--on <other>', 'the name of that cluster')
      .option('--none', 'remove the dependency')
      .action(async (name: string, flags: Flags) =>
        finish(
          flags.on !== undefined && flags.none === true
            ? usageError('--on and --none are mutually exclusive.', 'Give one of them.')
            : await withAttachedCluster(flags.data, name, (client, cluster) => runDepends(client, cluster, flags), {
                savesChanges: flags.on !== undefined || flags.none === true,
              }),
        ),
      ),
    command('add-address', 'observe a member whose address the others do not report')
      .argument('<address>', 'host:port; it gets the credentials of the cluster')
      .action(async (name: string, endpoint: string, flags: Flags) =>
        finish(await withAttachedCluster(flags.data, name, (client, cluster) => addAddress(client, cluster, endpoint))),
      ),
  ]
}
