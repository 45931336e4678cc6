import { t } from '#core/base'

export const SHELL_CONNECTION_LABELS = {
  connecting: t`Connecting`,
  reconnecting: t`Reconnecting`,
  disconnected: t.context('shell')`Disconnected`,
}

export const SHELL_CONNECTION_FAILURE_TITLES = {
  'server-gone': t`The server is unreachable.`,
  'no-token': t`This URL has no access token.`,
  'loopback-gone': t`The console service is unreachable.`,
  'desktop-gone': t`The console service timed out.`,
}

export const SHELL_CONNECTION_FAILURE_HINTS = {
  'server-gone': t`The data shown may be stale. Quorate keeps trying to reconnect. If you use a reverse proxy, check that it forwards WebSocket connections.`,
  'no-token': t.context('shell')`Open the URL printed by “quorate serve”, including everything after the #.`,
  'loopback-gone': t.context(
    'shell',
  )`Check that “quorate serve” is still running. After a restart, open the new URL that it prints.`,
  'desktop-gone': t.context('shell')`The service restarts automatically. If it does not recover, restart Quorate.`,
}

export const SILENCE_KIND_LABELS = { silence: t`Silence`, maintenance: t`Maintenance` }
