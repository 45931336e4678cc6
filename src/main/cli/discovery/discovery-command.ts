/** `quorate discovery`: shows the DNS names, and turns DNS, the HTTP checks and Consul on and off. */
import type { Command } from 'commander'
import * as v from 'valibot'
import {
  CONSUL_NODE,
  consulSchema,
  DNS_ZONE,
  parseListenAddress,
  type discoveryContract,
  type DiscoveryName,
  type DiscoveryStatus,
  type Publisher,
} from '#contract/discovery'
import type { InputOf } from '#contract/define'
import { formatAddress } from '#contract/loopback'
import { fail, ok, type Result } from '#core/base'
import { historyCommand, withHistory, type HistoryContext } from '../alerts/history-access'
import { formatColumns } from '../columns'
import { EXIT } from '../exit-codes'
import { failed, printed, type Finish, type Outcome } from '../outcome'
import { readPassword } from '../password-file'

type Flags = Partial<Record<Publisher | 'consulNode' | 'consulTokenFile', string>>
type Changes = InputOf<(typeof discoveryContract)['discovery.configure']>

async function changesOf({ consul, consulNode, consulTokenFile, ...flags }: Flags): Promise<Result<Changes>> {
  const changes: Changes = {}
  for (const key of ['dns', 'checks'] as const) {
    if (flags[key] === undefined) continue
    const parsed = flags[key] === 'off' ? ok(null) : parseListenAddress(flags[key])
    if (!parsed.ok) return parsed
    changes[key] = parsed.value
  }
  if (consul === undefined || consul === 'off')
    return (consulNode ?? consulTokenFile) === undefined
      ? ok({ ...changes, ...(consul && { consul: null }) })
      : fail('usage', '--consul-node and --consul-token-file need an address.', 'Add --consul URL.')
  const target = v.safeParse(consulSchema, { url: consul, node: consulNode ?? CONSUL_NODE })
  if (!target.success) return fail('usage', 'The address or the node name is not valid.', target.issues[0].message)
  const token = await readPassword(consulTokenFile)
  return token.ok
    ? ok({ ...changes, consul: { ...target.output, ...(token.value && { token: token.value.trim() }) } })
    : token
}

function report({ dns, checks, consul, errors }: DiscoveryStatus, names: readonly DiscoveryName[]): string {
  const row = (title: string, key: Publisher, text: string | null): string[] => [
    title,
    [text ?? 'off', errors[key]].filter(Boolean).join('  ✗ '),
  ]
  const publishers = formatColumns([
    row('DNS', 'dns', dns && formatAddress(dns.host, dns.port)),
    row('HTTP checks', 'checks', checks && `http://${formatAddress(checks.host, checks.port)}/check/NAME/ROLE/MEMBER`),
    row('Consul', 'consul', consul && `${consul.url}, node ${consul.node}`),
  ])
  const rows = names.map(({ label, name, clusterId }) => [
    `${label}.${DNS_ZONE}`,
    clusterId === null ? 'service' : `cluster ${name}`,
  ])
  return rows.length === 0 ? publishers : `${publishers}\n\n${formatColumns([['NAME', 'OF'], ...rows])}`
}

async function run({ client, isLive, warn }: HistoryContext, changes: Changes): Promise<Result<Outcome>> {
  const status = await (Object.keys(changes).length > 0
    ? client.call('discovery.configure', changes)
    : client.call('discovery.status', {}))
  if (!status.ok) return status
  const names = await client.call('discovery.names', {})
  if (!names.ok) return names
  const { dns, checks, consul } = status.value
  if (!isLive && (dns ?? checks ?? consul) !== null) warn('No console is running. Nothing is served until one is.')
  if (changes.consul?.token !== undefined) {
    const system = await client.call('system.status', {})
    if (!isLive || (system.ok && system.value.secretStore !== 'system'))
      warn('The token is not stored, and ends with the console. Declare it in the configuration file instead.')
  }
  const listed = names.value.map(({ label, name, clusterId }) => ({ label, name, clusterId }))
  return ok(printed(report(status.value, names.value), EXIT.ok, { ...status.value, names: listed }))
}

export const discoveryCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand(
    'discovery',
    'show the DNS names; turn DNS, HTTP checks and publishing to Consul on or off',
    dataDirectory,
  )
    .option('--dns <address>', 'serve DNS on this port of 127.0.0.1, or on IP:PORT; or off')
    .option('--checks <address>', 'serve the 200-or-503 checks there; or off')
    .option('--consul <url>', "publish into this Consul's catalog; off removes the entries")
    .option('--consul-node <name>', `the external node that holds the entries (default: ${CONSUL_NODE})`)
    .option('--consul-token-file <file>', 'a file with its ACL token')
    .addHelpText('after', '\nExamples:\n  $ quorate discovery\n  $ quorate discovery --dns 8600 --checks 8601')
    .action(async (flags: Flags, command: Command) => {
      const changes = await changesOf(flags)
      if (!changes.ok) return finish(failed(changes.error))
      const adds = Object.keys(changes.value).length > 0
      finish(await withHistory(command, (context) => run(context, changes.value), { adds }))
    })
