/** The steps that make a stopped server a standby of the leader. */
import * as v from 'valibot'
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Target } from '#console/operations/repair/hook'
import { addressOf } from '#console/operations/repair/address'
import { hostStep, startStep } from '#console/operations/repair/steps'
import { OperationError } from '#console/operations/verb'
import { formatConninfo, type Conninfo } from '../../conninfo'
import { timelineOf } from '../../wal-positions'
import { readLog, type PgStep } from '../promotion-steps'
import { reaches, readPosition, readSetting, readStatus, type Named, type PgContext } from '../server'
import { awaitsDelay, DELAY } from './delay'
import { RESTORE_OWN } from './own-files'
import { readSecrets, type Source } from './source'

const CHECKPOINT_TIMEOUT_MS = 1_800_000
const REPLAY_TIMEOUT_MS = 3_000
export const CHECKPOINT_TIMELINE = 'select to_json(timeline_id)::text from pg_control_checkpoint()'

/** pg_rewind reads the timeline from the control file. The slot keeps the checkpoint from recycling the WAL since. */
export function checkpointStep({ id, name }: Named, timeline: number): PgStep {
  const statements = [`SELECT pg_create_physical_replication_slot('quorate_rejoin', true, true)`, 'CHECKPOINT']
  return {
    id: 'checkpoint',
    memberId: id,
    title: t`Write a checkpoint on ${name}`,
    command: statements.map((each) => `${each};`).join('\n'),
    timeoutMs: CHECKPOINT_TIMEOUT_MS,
    isDone: async (context) => (await context.control(id).read(CHECKPOINT_TIMELINE, v.number())) === timeline,
    send: (context) => context.control(id).execute(statements),
  }
}

/** A line of a configuration file, as a shell word. */
export const settingLine = (name: string, value: string): string =>
  shellQuote(`${name} = '${value.replace(/['\\]/g, '$&$&')}'`)

export function configureStep(target: Target, source: Source, leader: Named, hasNewData: boolean): PgStep {
  const { id, name } = target.member
  const assign = (secrets: Conninfo): string =>
    `conninfo=${settingLine('primary_conninfo', formatConninfo({ ...source.conninfo, ...secrets }))}`
  const script = `unused; ${hasNewData ? '' : '! is_marked || fail "Another repair has changed $dir."; '}touch "$dir/standby.signal"
${RESTORE_OWN}
auto=$(readlink -m "$dir/postgresql.auto.conf"); touch "$auto"
{ awk '!/^ *primary_(conninfo|slot_name)[ =]/' "$auto"; printf '%s\\n' "$conninfo" ${settingLine('primary_slot_name', source.slot)}; } >"$auto.new"
# An emptied directory has the configuration of the primary now.
if is_marked && [ -z "$(ls -A "$home/own/files")" ] && [ -e "$dir/postgresql.conf" ]; then
  printf '%s\\n' ${settingLine('port', addressOf(target.cluster, id).port)} ${settingLine('cluster_name', name)} >>"$auto.new"
fi
cp -a --attributes-only "$auto" "$auto.new"; touch "$auto.new"; sync "$auto.new"; mv "$auto.new" "$auto"
sync -f "$dir"; unmark; rm -rf "$home/own"`
  return hostStep(target, {
    id: 'configure',
    title: t`Make ${name} a standby of ${leader.name}, with its own settings`,
    script,
    command: `${assign({})} # and any password\n${script}`,
    secrets: async (context) => assign(await readSecrets(context, target, source)),
  })
}

/** A start command for another directory would bring the former primary back. */
export const startStandbyStep = (target: Target): PgStep => ({
  ...startStep(target),
  advice: readLog(target.member),
  async isDone(context) {
    const { id, name } = target.member
    const state = await context.control(id).state()
    if (state !== 'primary') return state === 'standby'
    throw new OperationError({
      message: t`${name} is running as a second primary, from a directory other than ${target.directory}.`,
      advice: t`Stop the member immediately, and correct its host commands.`,
    })
  },
})

/** A standby that is delayed on purpose only has to receive the position, or to wait for the WAL that it holds. */
export async function hasCaughtUp(
  context: PgContext,
  member: Named,
  leader: Named,
  timeline: number,
): Promise<boolean> {
  const control = context.control(member.id)
  const stage = (await readSetting(control, DELAY)) === '0' ? 'replayed' : 'received'
  if (stage === 'received' && (await awaitsDelay(control))) return true
  const [before, goal] = [await readPosition(control, stage), await readPosition(context.control(leader.id), 'flushed')]
  const isThere = await reaches(control, stage, goal, REPLAY_TIMEOUT_MS)
  const status = await readStatus(control)
  if (isThere && status.receiver?.isStreaming && Number(timelineOf(status)) === timeline) return true
  if ((await readPosition(control, stage)) > before) return false
  throw new TextError(t`${member.name} is not replaying any WAL from ${leader.name}.`)
}
