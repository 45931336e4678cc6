/** `quorate entry`: the addresses that applications use. Its other verbs are those of any resource. */
import { Command, Option } from 'commander'
import { CHANGE_TIMEOUT_MS } from '#contract/resources'
import { ENTRY_TARGETS, type EntryReport } from '#core/observation'
import { entryStateMessage } from '#core/observe'
import { formatInEnglish } from '#console/engines/messages'
import { publicResource } from '../public-json/resources'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { findCluster } from './find-cluster'
import { must, tableOutcome, type Outcome } from './outcome'
import { done } from './resources/actions'
import { requestStatus } from './status-command'

const kind = 'entry'
const KEYS = ['to', 'name', 'database', 'user', 'passwordFile', 'via', 'sshConfig'] as const
type Flags = Partial<Record<(typeof KEYS)[number], string>> & { readonly data: string }

async function add({ call, flags }: Context<Flags>, cluster: string, address: string): Promise<Outcome> {
  const spec = {
    cluster,
    address,
    ...Object.fromEntries(KEYS.flatMap((key) => (key in flags ? [[key, flags[key]]] : []))),
  }
  const saved = await call('resources.add', { kind, spec, directory: process.cwd() }, { timeoutMs: CHANGE_TIMEOUT_MS })
  return done('Added', saved)
}

async function list(context: Context<Flags>, name: string | undefined): Promise<Outcome> {
  // This waits for the first probes.
  const all = must(await requestStatus(context)).clusters.map(({ cluster }) => cluster)
  const items = await context.call('resources.list', { kind })
  const [rows, resources, routes]: [string[][], object[], object[]] = [[], [], []]
  for (const cluster of name === undefined ? all : [must(findCluster(all, name, 'attached'))]) {
    const { derivation } = await context.call('clusters.view', { clusterId: cluster.id })
    const reports = derivation.entryPoints ?? []
    const stateOf = (report?: EntryReport): string =>
      formatInEnglish(report ? entryStateMessage(report, derivation) : { key: 'entry.unchecked', parameters: {} })
    for (const item of items.filter(({ spec }) => spec['cluster'] === cluster.name)) {
      const report = reports.find((each) => each.name === item.name)
      rows.push([item.name, cluster.name, String(item.spec['to']), stateOf(report)])
      resources.push({ ...publicResource(item).resource, report: report ?? null })
    }
    for (const report of reports.filter(({ isRoute }) => isRoute)) {
      rows.push([report.name, cluster.name, report.to, stateOf(report)])
      routes.push({ cluster: cluster.name, ...report })
    }
  }
  return tableOutcome(
    ['NAME', 'CLUSTER', 'TO', 'STATE'],
    rows,
    'There are no entry points. To add one: quorate entry add CLUSTER HOST:PORT',
    { resources, routes },
  )
}

export const entryCommand = (): Command =>
  new Command(kind)
    .description('watch the addresses that applications use: proxies, poolers, virtual IPs and DNS names')
    .addCommand(
      defineCommand({
        name: 'add',
        description: 'probe an address every 5 s; it gets the monitoring login, unless you specify another',
        console: 'settings',
        intent: 'adds',
        run: add,
      })
        .argument('<cluster>', 'name of an attached cluster')
        .argument('<address>', 'HOST:PORT, as applications use it')
        .addOption(new Option('--to <member>', 'which member it should reach; default: primary').choices(ENTRY_TARGETS))
        .option('--name <name>', 'default: its address')
        .option('--database <name>', 'the database to log in to; default: the cluster’s')
        .option('--user <name>', 'log in as this user')
        .option('--password-file <file>', 'a file with that user’s password')
        .option('--via <host>', 'the SSH host to probe from')
        .option('--ssh-config <file>', 'an SSH configuration other than your own'),
    )
    .addCommand(
      defineCommand({
        name: 'list',
        description: 'list the entry points, with the member that each reaches',
        console: 'settings',
        run: list,
      }).argument('[cluster]', 'only those of this cluster'),
    )
