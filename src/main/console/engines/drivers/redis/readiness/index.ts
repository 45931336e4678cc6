/** Reads the settings of a server or a sentinel. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import type { EngineReadiness } from '#console/engines/engine'
import { ALL_SETTINGS, SAVED_FILES } from '#console/engines/readiness'
import { withheld } from '#console/engines/readiness/withheld'
import { numericField, parseFields, parsePairs, parseRecords, parseString } from '../fields'
import { maxmemoryUsedBytes, modeOf, wouldEvict } from '../info'
import { aclGrantCommand } from '../login'
import type { RedisControl } from '../operations/control'
import { CATALOGUE } from '../operations/set/catalogue'
import { RULES } from './checks'
import { ACCEPTED, ALL_BUT_PASSWORDS, needsLogin, unknownMasterauth } from './passwords'
import { noteRelease } from './releases'
import { canonicalName, compareWithFile } from './saved'

const OF_SENTINEL =
  'quorum down-after-milliseconds failover-timeout parallel-syncs notification-script client-reconfig-script'
/** The settings that INFO reveals without +config|get. */
const IN_INFO = { maxmemory: 'maxmemory', 'maxmemory-policy': 'maxmemory_policy', maxclients: 'maxclients' }
/** Their counters reveal a change even to a login that may not read the result. */
const ADMINISTRATIVE = 'config|set acl|setuser acl|deluser acl|load script|flush function|flush function|delete'

export const READINESS: EngineReadiness<RedisControl> = {
  ...RULES,
  catalogue: CATALOGUE,
  certificate: { file: 'tls-cert-file', directory: 'dir' },
  async read({ control, access, observation, start, onHost }, sheet) {
    const info = await control.info()
    if (modeOf(info) === 'sentinel') {
      const name = String(observation.extras['master'])
      const primary = parseRecords(await control.read('sentinel', 'masters')).find((each) => each.get('name') === name)
      if (primary === undefined) throw new TextError(t`The sentinel no longer monitors the primary.`)
      for (const key of OF_SENTINEL.split(' ')) sheet.set(`sentinel.${key}`, primary.get(key) ?? '')
      sheet.note('master', name)
      return sheet.note('known sentinels', numericField(primary, 'num-other-sentinels') + 1)
    }
    const file = info.get('config_file') ?? ''
    for (const [name, field] of Object.entries(IN_INFO)) if (info.has(field)) sheet.set(name, info.get(field) ?? '')
    sheet.set('appendonly', info.get('aof_enabled') === '1' ? 'yes' : 'no')
    noteRelease(info, sheet)
    sheet.note('config_file', file)
    sheet.note('used', maxmemoryUsedBytes(info))
    sheet.note('host memory', info.get('total_system_memory') ?? '')
    sheet.note('evicts', wouldEvict(info))
    const modules = parseString(await control.read('info', 'modules')).match(/(?<=^module:name=)[^,]+/gm) ?? []
    sheet.set('modules', modules.toSorted().join(', '))
    const statistics = parseFields(parseString(await control.read('info', 'commandstats')))
    const hasRun = (command: string): boolean => /^calls=[1-9]/.test(statistics.get(`cmdstat_${command}`) ?? '')
    for (const command of ADMINISTRATIVE.split(' ')) {
      const [, calls = 0, failed = 0] =
        /^calls=(\d+).*failed_calls=(\d+)/.exec(statistics.get(`cmdstat_${command}`) ?? '') ?? []
      sheet.commands.set(command.replace('|', ' ').toUpperCase(), Number(calls) - Number(failed))
    }
    sheet.note('set at run time', hasRun('config|set'))
    if (/\b(redis|valkey)-server\b/.test(start))
      for (const [, name = ''] of start.matchAll(/\s['"]?--([\w-]+)['"]?\s/g))
        sheet.note(`place.${canonicalName(name)}`, 'command line')
    const unsaved = hasRun('config|rewrite') ? [] : ['config|set', ...(hasRun('acl|save') ? [] : ['acl|setuser'])]
    sheet.note('unsaved commands', unsaved.filter(hasRun).join(', ').replaceAll('|', ' ').toUpperCase())

    const running = await sheet.attempt(
      { ...ALL_SETTINGS, grant: aclGrantCommand(access, '+config|get') },
      async () => {
        const [first = '', ...others] = ALL_BUT_PASSWORDS
        const read = (glob: string): Promise<unknown> => control.read('config', 'get', glob)
        // A login that lacks the permission is denied only once.
        const replies = [await read(first), ...(await Promise.all(others.map(read)))]
        const pairs = replies.flatMap((each) => [...parsePairs(each)])
        return new Map(pairs.map(([name, value]) => [canonicalName(name), value]))
      },
    )
    for (const [name, value] of running ?? []) sheet.set(name, value)
    const users = { code: 'users', title: t`ACL users`, grant: aclGrantCommand(access, '+acl|list') } as const
    await sheet.attempt(users, async () => {
      for (const line of v.parse(v.array(v.string()), await control.read('acl', 'list'))) {
        const [, name = '', ...words] = line.split(' ').filter((word) => word !== 'sanitize-payload')
        const visible = words.map((word) => (word.startsWith('#') ? '#<HASH>' : word)).join(' ')
        // Redis 7.0 lists commands in the order of a hash table, which differs between processes.
        sheet.set(`user.${name}`, words.toSorted().join(' '), {}, visible)
        const hashes = words.flatMap((word) => (word.startsWith('#') ? withheld(word.slice(1)) : []))
        if (name === 'default') sheet.note(ACCEPTED, hashes.join(', '))
      }
      sheet.prefixes.push('user.')
    })
    const link = info.get('master_link_status')
    const isReplicating = link === 'up'
    if (file && running)
      await sheet.attempt(SAVED_FILES, () =>
        compareWithFile({ file, running, start, isReplicating, hasRun, onHost }, sheet),
      )
    // A replica proves its password by replicating.
    const isUnproved = link === undefined ? numericField(info, 'connected_slaves') > 0 : !isReplicating
    if (running && isUnproved && needsLogin(sheet) && !sheet.settings.has('masterauth'))
      sheet.gaps.push(unknownMasterauth())
  },
}
