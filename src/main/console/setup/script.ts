/** Writes the grants script. Pure. */
import { shellQuote } from '#main/ssh/shell'
import { ALLOW_FUNCTION } from './permissions'

export interface ScriptParts {
  /** Empty if no login is missing. */
  readonly database: readonly string[]
  readonly isPerMember: boolean
  /** The commands for root, by host. */
  readonly hosts: ReadonlyMap<string, readonly string[]>
}

/** Empty if there is nothing to grant. */
export function grantsScript({ database, isPerMember, hosts }: ScriptParts): string {
  const alike = Map.groupBy(hosts, ([, commands]) => commands.map((each) => `    ${each}`).join('\n'))
  const parts = [
    database.length > 0 && {
      usage: `sh grants.sh database [OPTIONS OF THE CLIENT]   as an administrator, on ${isPerMember ? 'every member' : 'the primary'}`,
      lines: ['database)', 'shift', ...database, ';;'],
    },
    hosts.size > 0 && {
      usage: 'sudo sh grants.sh host NAME   on each host that is named below',
      lines: [
        'host)',
        ALLOW_FUNCTION,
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
    '# Grants for Quorate. Safe to repeat: existing logins keep their passwords and grants.',
    ...parts.map(({ usage }) => `#   ${usage}`),
    'set -ef',
    'case $1 in',
    ...parts.flatMap(({ lines }) => lines),
    `*) grep '^# ' "$0" >&2; exit 2 ;;`,
    'esac',
    '',
  ].join('\n')
}
