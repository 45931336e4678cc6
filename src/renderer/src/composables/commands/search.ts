import type { ClusterInfo } from '#contract/clusters'
import type { MemberSummary } from '#contract/summaries'
import { t, type Translations } from '#core/base'
import { translate } from '../../ui/i18n'

/** A Latin letter or a digit. Chinese has no word boundaries. */
const WORD = '[a-z0-9]'

/**
 * Returns a function that scores a text: 0 unless each word of the query begins a word of it, and more for whole words,
 * so that 10.0.0.1 comes before 10.0.0.12.
 */
export function scorerOf(query: string): (text: string) => number {
  const patterns = (query.match(/\S+/g) ?? []).map((word) => {
    const start = `(?:(?<!${WORD})|(?!${WORD}))${word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}`
    return { prefix: new RegExp(start, 'i'), whole: new RegExp(`${start}(?!${WORD})`, 'i') }
  })
  return (text) =>
    patterns.every(({ prefix }) => prefix.test(text)) ? 1 + patterns.filter(({ whole }) => whole.test(text)).length : 0
}

export const clusterWords = ({ name, engine, group, site }: ClusterInfo): string =>
  [name, engine, group, site].join(' ')

export const memberWords = ({ name, addresses, places }: MemberSummary): string =>
  [name, ...addresses, ...places].join(' ')

/** By the name of a page or tab. */
const KEYWORDS: Readonly<Record<string, Translations>> = {
  hosts: t`ssh machines maintenance reboot cpu memory`,
  services: t`set up add a routes proxy haproxy names dns discovery mesh`,
  health: t`clients writes slow waits locks blocker`,
  metrics: t`charts metrics traffic connections disk latency`,
  replication: t`lag slots standbys replicas`,
  operations: t`runs history approvals`,
  'log-files': t`logs explain an outage`,
  logs: t`logs journal kernel errors`,
  sessions: t`sessions locks blocking blocked queries connections kill`,
  parameters: t`parameters configuration variables differences`,
  'all-incidents': t`alerts events notes report handover acknowledge`,
  incidents: t`alerts events`,
  'all-rules': t`alert threshold`,
  'all-silences': t`mute maintenance`,
  receivers: t`alert receivers notification webhook slack pagerduty e-mail email`,
  functions: t`set up add a hook script trigger`,
  settings: t`general theme language notifications start at login tray about version data directory high availability`,
  access: t`tokens users roles post-quantum`,
  sites: t`connect to a server`,
  system: t`metrics prometheus configuration export updates history retention poll interval size`,
  readiness: t`backups restore failover tuning outlook forecast capacity findings`,
  'cluster-settings': t`password credentials connection address certificate rename group protected canary prometheus detach`,
  locations: t`zone rack region failure domain`,
  'operation-settings': t`mode read-only approval password host commands manager`,
  rules: t`threshold`,
}

/** Returns the keywords of a page or tab. The English ones count in every language. */
export function pageWords(name: string): string {
  const words = KEYWORDS[name]
  return words ? `${translate(words)} ${words.en}` : ''
}
