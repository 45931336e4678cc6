import type { EngineDiscovery } from '../../attach/discovery'
import { cliTool } from '../hashicorp/cli-tool'

export const DISCOVERY: EngineDiscovery = {
  traces: {
    programs: ['vault'],
    command: / server\b/,
    files: ['/etc/vault.d/*.hcl', '/etc/vault.d/*.json'],
    port: /(?:listen-address[ =]|\baddress"?\s*[=:]\s*")[^\s"]*:(\d+)/,
    layout: { units: /vault/, dataFile: /^(.+)\/vault\.db$/ },
  },
  tool: cliTool('vault', {
    flags: { '--address': 'address', '--ca-cert': 'ca' },
    variables: { VAULT_ADDR: 'address', VAULT_TOKEN: 'password', VAULT_SKIP_VERIFY: 'insecure' },
  }),
}
