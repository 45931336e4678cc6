/** The settings with which a server starts, as read on its host, and its files there. */
import path from 'node:path'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import type { Repair, Target } from '#console/operations/repair/hook'
import { assertNotContained, directoryOf } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { foreignConfiguration, unknownConfiguration } from '#console/operations/repair/start-role'
import { responds } from '#console/operations/restart/readiness'
import { besideServer, launchOf } from '#console/operations/deployment'
import { configFileOf } from '#console/operations/member-facts'
import type { RedisContext } from './control'
import { FACTS } from './facts'
import { readStartup } from './startup'

const FILES = { dbfilename: 'dump.rdb', appendfilename: 'appendonly.aof', appenddirname: 'appendonlydir' }
export const SHOWN = `port|tls-port|dir|appendonly|cluster-enabled|${Object.keys(FILES).join('|')}|(cluster-|min-)?(replica|slave)(of|-read-only|-priority|-no-failover|s-to-write)`
/** Of these, only the names leave the host. */
export const SECRET = 'requirepass|masterauth|primaryauth'

const SHOW = String.raw`${PRIVILEGES}
show() (
  content=$(as_reader "$1" cat "$1") && [ "$2" -le 10 ] || exit 1
  printf '%s\n' "$content" | tr -d '\r' | sed -nE -e 's/^\s*(${SECRET})\s+"?[^" ].*/\1 yes/Ip' -e t \
    -e 's/^\s*(include|${SHOWN})\s/\L\1 /Ip' | while read -r name value; do
    [ "$name" = include ] || { printf '%s %s\n' "$name" "$value"; continue; }
    for file in $(printf %s "$value" | tr -d \"\'); do
      case $file in /*\**) [ -r "$(dirname "$file")" ] ;; /*) show "$file" $(($2 + 1)) ;; *) false ;; esac || exit 1
    done
  done
)`

export interface Configuration {
  /** Empty without one. */
  readonly file: string
  readonly settings: Readonly<Record<string, string>>
}

/** A running server's own word on its files overrides its configuration. */
export async function readConfiguration(context: RedisContext, repair: Repair): Promise<Configuration> {
  const { cluster, member, service } = repair
  assertNotContained(repair)
  const control = responds(cluster.moment, member.id) ? context.control(member.id) : null
  const file = control ? (await readStartup(control)).file : (configFileOf(repair, FACTS.syntax) ?? '')
  const shown = await context.shell(
    member.id,
    file === '' ? 'true' : besideServer(service, `${SHOW}\nshow ${shellQuote(file)} 0`),
  )
  const given = launchOf(service)
    .split(/\s['"]?--/)
    .slice(1)
    .filter((each) => new RegExp(`^(${SHOWN})['"]?\\s`).test(each))
  const launch = service.deployment?.launch
  const hasOnlyArguments = launch ? launch.options.startsWith('redis-server') : given.length > 0
  if (shown.exitCode !== 0 || (file === '' && control === null && !hasOnlyArguments)) throw unknownConfiguration(repair)
  const settings: Record<string, string> = {}
  for (const line of [...shown.output.split('\n'), ...given.map((each) => each.replace(/(\s\d)?[;&|<>].*/s, ''))]) {
    const [, name, value = ''] = /^([\w-]+)\s+(.*)/.exec(line.replace(/['"]/g, '').trim()) ?? []
    if (name !== undefined)
      settings[name.toLowerCase().replace('slave', 'replica').replace('primary', 'master')] = value
  }
  for (const name of control ? ['port', 'dir', ...Object.keys(FILES)] : []) {
    const value = await control?.setting(name)
    if (value) settings[name] = value
  }
  if (launch?.dataDirectory) settings['dir'] = path.posix.resolve(launch.dataDirectory, settings['dir'] ?? '.')
  const { port = '6379', 'tls-port': tlsPort } = settings
  if (![port, tlsPort].includes(addressOf(cluster, member.id).port)) throw foreignConfiguration(repair, `port ${port}`)
  return { file, settings }
}

/**
 * Servers and sentinels often share a directory, so its scripts touch only what `files` prints, and a server is known
 * by its port.
 */
export function targetOf(repair: Repair, { settings }: Configuration): Target {
  const [{ host, port }, { dir = '' }] = [addressOf(repair.cluster, repair.member.id), settings]
  const names = Object.entries(FILES).map(
    ([name, usual]) => `${name}=$(basename -- ${shellQuote(settings[name] ?? usual)})`,
  )
  const prelude = `${names.join('; ')}
files() {
  for file in "$dbfilename" "$appendfilename"; do [ ! -f "$dir/$file" ] || echo "$file"; done
  for file in "$dir/$appenddirname/$appendfilename".*; do [ ! -f "$file" ] || echo "\${file#"$dir"/}"; done
}
users() { cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port=":$(printf %04X ${Number(port)})" '$4 == "0A" && $2 ~ port { print "a server on its port"; exit }'; }`
  const proof = [
    `has_address ${shellQuote(host)} || fail 'This host does not have the address' ${shellQuote(host)}'.'`,
    ...(dir.startsWith('/')
      ? [
          `[ "$(readlink -m ${shellQuote(dir)})" = "$dir" ] || fail "Its configuration names another directory than $dir."`,
        ]
      : []),
  ].join('\n')
  return { ...repair, directory: directoryOf(repair, dir), configured: dir, proof, prelude, suitsBusyBox: true }
}
