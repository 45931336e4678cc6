import type { EngineDiscovery } from '../../attach/discovery'

export const DISCOVERY: EngineDiscovery = {
  traces: {
    programs: ['nats-server'],
    files: ['/etc/nats-server.conf', '/etc/nats/*.conf'],
    port: /(?:^(?:port|listen)\s*[:=]?\s*"?(?:\S*:)?| (?:-p|--port)[ =])(\d+)/,
    layout: { units: /nats/, dataDir: /(?:store_dir| -sd)[ =:]+["']?([^\s"',}]+)/ },
  },
}
