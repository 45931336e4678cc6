/** CONFIG SET, which validates, and then one line for each setting. */
import { joined, t } from '#core/base'
import { reasonFor } from '#console/operations/set/catalogue'
import { hostWithFiles, type OnHost } from '#console/operations/set/file-line'
import type { MemberChange, Objection, SettingState } from '#console/operations/set/hook'
import { OperationError, type ClusterSnapshot, type Step } from '#console/operations/verb'
import { quoted } from '../../readiness/assign'
import { readLines, valueIn, writeLine } from '../config-line'
import type { RedisContext, RedisControl } from '../control'
import { canonical } from './catalogue'
import { whyFull } from './harm'
import { readRunning, type Facts } from './read'

type Change = MemberChange<Facts>

const FIRST_AOF_TIMEOUT_MS = 3_600_000

export const fileOf = ({ facts }: Change, { name }: SettingState): string => facts.files[name] ?? facts.mainFile

const lineFor = (name: string, value: string): string => `${name} ${quoted(value)}`
const explain = (objection: Objection) => ('message' in objection ? objection.message : reasonFor(objection))

/** The settings that now run with their value `side`. */
async function runningWith(control: RedisControl, settings: readonly SettingState[], side: 'running' | 'wanted') {
  const found = []
  for (const each of settings) if ((await readRunning(control, each.name)) === each[side]) found.push(each)
  return found
}

/** The data may have grown into the room that the change has made. */
async function assertRevertible(context: RedisContext, { memberId, name, settings }: Change): Promise<void> {
  const control = context.control(memberId)
  const applied = (await runningWith(control, settings, 'wanted')).filter(({ running, wanted }) => running !== wanted)
  const reversed = applied.map((each) => ({ ...each, running: each.wanted, wanted: each.running }))
  const harm = whyFull({ name, info: await control.info() }, reversed, 1)
  if (harm === null) return
  throw new OperationError({
    message: joined(t`The old values cannot be restored safely.`, explain(harm)),
    advice: t`Continue the operation instead.`,
  })
}

/** A sentinel's CONFIG REWRITE may have saved the new value too, even in another file. Others' edits stay. */
async function restoreLines(context: RedisContext, member: OnHost, change: Change): Promise<void> {
  for (const setting of change.settings) {
    const { name, wanted, entry, isSaved } = setting
    const [planned, restored] = [fileOf(change, setting), new Set<string>()]
    for (;;) {
      const { file, line } = (await readLines(context, member, change.facts.mainFile, [name])).lineOf(name)
      const isNew = line !== null && canonical({ name, value: valueIn(line) }) === wanted
      if (isSaved || !isNew || restored.has(file)) break
      restored.add(file)
      const isElsewhere = file !== planned && entry !== null
      await writeLine(context, member, name, { file, line: isElsewhere ? null : entry })
    }
  }
}

function applyStep(member: OnHost, change: Change, changed: readonly SettingState[]): Step<RedisControl> {
  const [{ id, name }, { directory, dataBytes }] = [member, change.facts]
  const startsAof = changed.some((each) => each.name === 'appendonly')
  // A higher limit must be there before a new policy enforces it.
  const ordered = changed.toSorted(
    (one, other) => Number(other.name === 'maxmemory') - Number(one.name === 'maxmemory'),
  )
  return {
    id: 'apply',
    memberId: id,
    title: t`Apply the new values on ${name}`,
    command: ordered.map((each) => `CONFIG SET ${lineFor(each.name, each.wanted)}`).join('\n'),
    ...(startsAof && {
      timeoutMs: FIRST_AOF_TIMEOUT_MS,
      effects: [{ kind: 'takes-space', memberId: id, path: directory, bytes: dataBytes, isUpperBound: true }],
    }),
    async isDone(context) {
      const control = context.control(id)
      if ((await runningWith(control, changed, 'wanted')).length < changed.length) return false
      if (!startsAof) return true
      // With appendonly in its file and no complete AOF, a server starts empty.
      const info = await control.info()
      if (['aof_rewrite_in_progress', 'aof_rewrite_scheduled'].some((field) => info.get(field) === '1')) return false
      if (info.get('aof_last_bgrewrite_status') === 'ok') return true
      throw new OperationError({ message: t`${name} could not write its AOF.`, advice: t`Check the server’s log.` })
    },
    async send(context) {
      const control = context.control(id)
      for (const each of ordered) await control.send('config', 'set', each.name, each.wanted)
    },
    async undo(context) {
      const control = context.control(id)
      await assertRevertible(context, change)
      for (const each of await runningWith(control, ordered.toReversed(), 'wanted'))
        await control.send('config', 'set', each.name, each.running)
      await restoreLines(context, member, change)
    },
  }
}

function saveStep(member: OnHost, change: Change, unsaved: readonly SettingState[]): Step<RedisControl> {
  return {
    id: 'save',
    memberId: member.id,
    title: t`Save the new values on ${member.name}`,
    command: unsaved.map((each) => `${fileOf(change, each)}: ${lineFor(each.name, each.wanted)}`).join('\n'),
    async send(context) {
      // A restart since the last step has brought back the old values, and may have left no complete AOF.
      if ((await runningWith(context.control(member.id), unsaved, 'wanted')).length < unsaved.length)
        throw new OperationError({ message: t`${member.name} no longer runs with the new values.` })
      for (const each of unsaved)
        await writeLine(context, member, each.name, {
          file: fileOf(change, each),
          line: lineFor(each.name, each.wanted),
        })
    },
    async undo(context) {
      await assertRevertible(context, change)
      await restoreLines(context, member, change)
    },
  }
}

const aliasesOf = (name: string): string[] => [
  name.replace('ziplist', 'listpack'),
  ...(/^(busy-reply-threshold|lua-time-limit)$/.test(name) ? ['busy-reply-threshold', 'lua-time-limit'] : []),
]

export function write(cluster: ClusterSnapshot, change: Change): Step<RedisControl>[] {
  const member = hostWithFiles(cluster, change.memberId)
  const changed = change.settings.filter(({ running, wanted }) => running !== wanted)
  const unsaved = change.settings.filter(({ isSaved }) => !isSaved)
  return [
    ...(changed.length > 0 ? [applyStep(member, change, changed)] : []),
    ...(unsaved.length > 0 ? [saveStep(member, change, unsaved)] : []),
  ].map((step) => ({ ...step, changesSettings: change.settings.flatMap(({ name }) => aliasesOf(name)) }))
}
