/** `quorate hosts HOST --what-runs`: the engines on an SSH host, or in the pods of a Kubernetes context. */
import type { DiscoveredEngine } from '#contract/attaching'
import { addressOf, type Route } from '#contract/engines'
import { isKubernetesAddress, present } from '#core/base'
import { engineOf, findEnginesOnHost } from '#console/engines'
import { shellQuote } from '../ssh'
import { formatTable, formatColumns } from './columns'
import { EXIT } from './exit-codes'
import { failed, printed, type Outcome } from './outcome'
import type { SshFlags } from './ssh-options'
import { withTunnels } from './tunnels'

type Finding = DiscoveredEngine & { readonly name: string; readonly address: string | null }

function formatHost(host: string, engines: readonly Finding[]): string {
  const rows = engines.map(({ name, address, answers, hasProcess, file }) => [
    name,
    answers
      ? 'responds'
      : address === null
        ? hasProcess
          ? 'running, but no port responds'
          : 'configured, not running'
        : 'requires TLS',
    address ?? '',
    file ?? '',
  ])
  const distinct = [...Map.groupBy(rows, (row) => row.join('\n')).values()].map((alike) => {
    const [name = '', ...cells] = alike[0] ?? []
    return [alike.length > 1 ? `${name} (${alike.length})` : name, ...cells]
  })
  const containers = engines.some(({ address, hasProcess }) => address === null && hasProcess)
    ? `\n\nTo attach containers without a published port: quorate cluster attach compose://PROJECT --via ${host}`
    : ''
  const advice = engines.some(({ address }) => address !== null)
    ? `\n\nTo attach one: quorate cluster attach ADDRESS --via ${host}`
    : ''
  return (
    formatTable([['ENGINE', 'STATE', 'ADDRESS', 'CONFIGURATION'], ...distinct], ['CONFIGURATION']) + advice + containers
  )
}

const quoted = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : shellQuote(word))

function formatWorkload({ name: engine, address, answers, isSecure, workload }: Finding, flags: string): string {
  const { name, namespace, via, members, problem, resource } = present(workload, 'what is found in pods has a workload')
  const state = answers ? 'responds' : isSecure ? 'requires TLS' : (problem ?? 'no port responds')
  return [
    `${engine} ${namespace}/${name}: ${resource ? `managed by ${resource.operator}` : state}`,
    members.length === 0
      ? '  no pods found'
      : formatColumns(members.map(({ pod, node, zone }) => [`  ${pod}`, node ?? 'not scheduled', zone ?? ''])),
    `  quorate cluster attach ${quoted(address ?? '')} ${quoted(`${namespace}/${name}`)}${resource ? '' : ` --via ${quoted(via)}`}${flags}`,
  ].join('\n')
}

export function whatRuns(
  route: Route & { readonly via: string },
  flags: SshFlags & { readonly kubeconfig?: string },
): Promise<Outcome> {
  const { via: host } = route
  return withTunnels(route, flags, undefined, async (tunnels) => {
    const found = await findEnginesOnHost(tunnels)
    if (!found.ok) return failed(found.error)
    const engines = found.value.map((each): Finding => {
      const engine = present(engineOf(each), 'only engines of the list are looked for')
      return {
        ...each,
        name: engine.name,
        address: each.workload?.resource?.address ?? (each.endpoint && addressOf(engine, each.endpoint, each.isSecure)),
      }
    })
    const repeated = `${flags.kubeconfig ? ` --kubeconfig ${quoted(flags.kubeconfig)}` : ''}${flags.allowCommands ? ' --allow-commands' : ''}`
    const text =
      engines.length === 0
        ? `No engine was found on ${host}.`
        : isKubernetesAddress(host)
          ? engines.map((each) => formatWorkload(each, repeated)).join('\n\n')
          : formatHost(host, engines)
    return printed(text, EXIT.ok, { host, engines })
  })
}
