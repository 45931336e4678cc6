/** Writes the grants script. Pure. */
import { shellQuote } from '#main/ssh/shell'
import { HOST_FUNCTIONS } from './permissions'

export interface ScriptParts {
  /** Empty if no login is missing. */
  readonly database: readonly string[]
  readonly isPerMember: boolean
  /** Each is a part of its own, so that its failure costs nothing else. */
  readonly options: readonly { readonly id: string; readonly isPerMember: boolean; readonly lines: readonly string[] }[]
  /** The commands for root, by host. */
  readonly hosts: ReadonlyMap<string, readonly string[]>
}

/** Empty if there is nothing to grant. */
export function grantsScript({ database, isPerMember, options, hosts }: ScriptParts): string {
  const alike = Map.groupBy(hosts, ([, commands]) => commands.map((each) => `    ${each}`).join('\n'))
  const parts = [
    ...[{ id: 'database', isPerMember, lines: database }, ...options].map(
      (part) =>
        part.lines.length > 0 && {
          usage: `sh grants.sh ${part.id} [OPTIONS OF THE CLIENT]   as an administrator, on ${part.isPerMember ? 'every member' : 'the primary'}`,
          lines: [`${part.id})`, 'shift', ...part.lines, ';;'],
        },
    ),
    hosts.size > 0 && {
      usage: 'sudo sh grants.sh host NAME   on each host that is named below',
      lines: [
        'host)',
        HOST_FUNCTIONS,
        'case $2 in',
        ...Array.from(
          alike,
          ([commands, named]) => `  ${named.map(([host]) => shellQuote(host)).join(' | ')})\n${commands}\n    ;;`,
        ),
        `  *) echo 'Name one of the hosts in this script.' >&2; exit 2 ;;`,
        'esac',
        ';;',
      ],
    },
  ].filter((part) => part !== false)
  if (parts.length === 0) return ''
  return [
    '#!/bin/sh',
    '# Grants for Quorate. Safe to repeat: a login that exists is left as it is, unless Quorate uses or created it.',
    ...parts.map(({ usage }) => `#   ${usage}`),
    'set -ef',
    'status=0',
    'case $1 in',
    ...parts.flatMap(({ lines }) => lines),
    `*) grep '^# ' "$0" >&2; exit 2 ;;`,
    'esac',
    'exit $status',
    '',
  ].join('\n')
}
