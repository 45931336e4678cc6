import type { CliTool } from '../../attach/shell-parser'

/** The flags and variables that all three command lines have. `flags` and `variables` add the tool's own. */
export function cliTool(program: string, { flags, variables }: Pick<CliTool, 'flags' | 'variables'>): CliTool {
  const prefix = program.toUpperCase()
  return {
    programs: [program],
    hasSingleDashes: true,
    flags: {
      '--token': 'password',
      '--client-cert': 'certificate',
      '--client-key': 'key',
      '--tls-server-name': 'serverName',
      ...flags,
    },
    switches: { '--tls-skip-verify': 'insecure' },
    variables: {
      [`${prefix}_CACERT`]: 'ca',
      [`${prefix}_CLIENT_CERT`]: 'certificate',
      [`${prefix}_CLIENT_KEY`]: 'key',
      [`${prefix}_TLS_SERVER_NAME`]: 'serverName',
      ...variables,
    },
  }
}
