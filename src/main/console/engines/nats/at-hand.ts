import type { AtHand } from '../at-hand'

export const AT_HAND: AtHand = {
  traces: {
    programs: ['nats-server'],
    files: ['/etc/nats-server.conf', '/etc/nats/*.conf'],
    port: /(?:^(?:port|listen)\s*[:=]?\s*"?(?:\S*:)?| (?:-p|--port)[ =])(\d+)/,
  },
  // A word alone is a token.
  hasLonePassword: true,
}
