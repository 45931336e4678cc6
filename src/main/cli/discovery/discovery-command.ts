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
import { fail, joinHostPort, ok, type Result } from '#core/base'
import { formatTable, formatColumns } from '../columns'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT } from '../exit-codes'
import { must, printed, type Outcome } from '../outcome'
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
    row('DNS', 'dns', dns && joinHostPort(dns.host, dns.port)),
    row('HTTP checks', 'checks', checks && `http://${joinHostPort(checks.host, checks.port)}/check/NAME/ROLE/MEMBER`),
    row('Consul', 'consul', consul && `${consul.url}, node ${consul.node}`),
  ])
  const rows = names.map(({ label, name, clusterId }) => [
    `${label}.${DNS_ZONE}`,
    clusterId === null ? 'service' : `cluster ${name}`,
  ])
  return rows.length === 0 ? publishers : `${publishers}\n\n${formatTable([['NAME', 'OF'], ...rows])}`
}

async function run({ call, attempt, scope, warn }: Context, changes: Changes): Promise<Outcome> {
  const { isLive } = await scope()
  const status = await (Object.keys(changes).length > 0
    ? call('discovery.configure', changes)
    : call('discovery.status', {}))
  const names = await call('discovery.names', {})
  const { dns, checks, consul } = status
  if (!isLive && (dns ?? checks ?? consul) !== null)
    warn('No console is running. Nothing will be served until a console starts.')
  if (changes.consul?.token !== undefined) {
    const system = await attempt('system.status', {})
    if (system.ok && system.value.secretStore !== 'system')
      warn(
        'The token is not stored, and will be lost when the console stops. Declare it in the configuration file instead.',
      )
  }
  const listed = names.map(({ label, name, clusterId }) => ({ label, name, clusterId }))
  return printed(report(status, names), EXIT.ok, { ...status, names: listed })
}

export const discoveryCommand = (): Command =>
  defineCommand({
    name: 'discovery',
    description: 'show the DNS names; turn DNS, HTTP checks and publishing to Consul on or off',
    console: 'history',
    intent: ({ dns, checks, consul }) => ((dns ?? checks ?? consul) === undefined ? 'reads' : 'adds'),
    run: async (context: Context<Flags>) => run(context, must(await changesOf(context.flags))),
  })
    .option('--dns <address>', 'serve DNS on this port of 127.0.0.1, or on IP:PORT; "off" disables DNS')
    .option('--checks <address>', 'serve HTTP health checks (200 or 503) on this port or address; "off" disables them')
    .option('--consul <url>', 'publish to the Consul catalog at this address; "off" removes the entries')
    .option('--consul-node <name>', `the external Consul node to register the entries under (default: ${CONSUL_NODE})`)
    .option('--consul-token-file <file>', 'file containing the Consul ACL token')
    .addHelpText('after', '\nExamples:\n  $ quorate discovery\n  $ quorate discovery --dns 8600 --checks 8601')
