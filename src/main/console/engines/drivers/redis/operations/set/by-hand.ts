/** The commands that change any setting of a Redis server by hand. */
import { t, type Text } from '#core/base'
import { named } from '#console/engines/readiness'
import type { LookUp } from '#console/operations/set/look-up'
import { noSuchSetting, type Change } from '#console/operations/set/refusals'
import { memberName } from '#console/operations/verb'
import { parsePairs } from '../../fields'
import { quoted } from '../../readiness/assign'
import { ALL_BUT_PASSWORDS } from '../../readiness/passwords'
import type { RedisControl } from '../control'
import { isOfSentinel } from './sentinel'

/** CONFIG SET refuses these, some of them unless `enable-protected-configs` is on. No command lists them. */
const ONLY_AT_START = named(`supervised daemonize databases dir dbfilename appendfilename appenddirname aclfile logfile
  pidfile syslog-* unixsocket* socket-mark-id tcp-backlog io-threads* *cpulist enable-* disable-thp rdbchecksum replicaof
  set-proc-title always-show-logo cluster-(enabled|config-file|port) include loadmodule user rename-command`)
/** In a file, their words are separate arguments. */
const SEVERAL_WORDS = named(`save bind replicaof loadmodule user rename-command client-output-buffer-limit shutdown-on-*
  oom-score-adj-values latency-tracking-info-percentiles`)
/** The passwords, which Quorate never asks for, and the directives that only a file has. */
const UNLISTED = `requirepass masterauth primaryauth tls-key-file-pass tls-client-key-file-pass include loadmodule user
  rename-command`.split(/\s+/)
const OF_SENTINELS = ['quorum', 'down-after-milliseconds', 'failover-timeout', 'parallel-syncs']

export const spell = (name: string): string => name.replaceAll('_', '-').replace('slave', 'replica')

export function byHand({ name, value: typed, isStatic = ONLY_AT_START.test(name) }: Change): Text[] {
  const value = /^(['"])([^'"]*)\1$/.exec(typed)?.[2] ?? typed
  const line = `${name} ${SEVERAL_WORDS.test(name) && value !== '' ? value : quoted(value)}`
  const [heading, inFile] = [t`# On each server:`, t`# Put this in the configuration file: ${line}`]
  return isStatic
    ? [heading, inFile, t`# Then restart the servers one at a time.`]
    : [heading, `CONFIG SET ${name} ${quoted(value)}`, inFile]
}

export async function namesOn(control: RedisControl): Promise<string[]> {
  const names = [...UNLISTED]
  for (const glob of ALL_BUT_PASSWORDS) names.push(...parsePairs(await control.send('config', 'get', glob)).keys())
  return names
}

export const lookUpSetting: LookUp<RedisControl> = async (context, cluster, memberId, { name, value }) => {
  if (UNLISTED.includes(name) || isOfSentinel({ name })) return null
  const control = context.control(memberId)
  const names = await namesOn(control)
  // A glob leaves out the hidden settings.
  const isHidden = async (): Promise<boolean> => parsePairs(await control.send('config', 'get', name)).size > 0
  const own = names.includes(name) ? name : names.find((each) => spell(each) === name)
  if (own !== undefined || (!/pass|auth/.test(name) && (await isHidden()))) return byHand({ name: own ?? name, value })
  return noSuchSetting(memberName(cluster, memberId), name, [...names, ...OF_SENTINELS])
}
