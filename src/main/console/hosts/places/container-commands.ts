/** Runs the commands of operations for a member in a container. The Engine API stands in for stop and start. */
import * as v from 'valibot'
import type { Service } from '#contract/operation-settings'
import { t, TextError, type Result } from '#core/base'
import { collect, exec, NO_TIMEOUT, type Container, type Project } from '#main/docker'
import { CLOSED, ENTER, lendNames, openWorkshop, startAtItsAddress, workshopOf } from '#main/docker/workshop'
import { NotSentError, shellQuote, sshError, type ScriptResult } from '#main/ssh'
import { sleep } from '../../platform/time/wait'
import { stopSecondsOf } from './container-definition'
import { BESIDE_SERVER, IN_PLACE_OF_SERVER, MEMBER_RUNS, type Command } from './place'

const OUTPUT_CHARACTERS_MAX = 16 * 1024
const OPENING = { tries: 8, pauseMs: 50 }
/** The exit codes of an exec whose shell Docker could not start. */
const NOT_EXECUTED = [126, 127]
const ENDED = /\nquorate-ended (\d+)\n$/
const SUCCESS: ScriptResult = { exitCode: 0, output: '' }
/** Scripts that only test the access. An image may have no shell. */
const NO_WORK = ['', ':', 'true']

/** Images change the user with one of these programs, and may lack runuser or its PAM configuration. */
const RUNUSER = `if q_switch=$(command -v gosu || command -v su-exec); then
  runuser() { q_to=$2; shift 3; "$q_switch" "$q_to" "$@"; }
elif setpriv --help 2>&1 | grep -q reuid; then
  runuser() { q_to=$2; shift 3; setpriv --reuid="$q_to" --regid="$(id -g "$q_to" 2>/dev/null || echo "$q_to")" --clear-groups "$@"; }
fi`

function valueOf<Value>(result: Result<Value>): Value {
  if (!result.ok) throw sshError(result.error)
  return result.value
}

/** Only a rejection is a definite failure. Any other request may have taken effect. */
function asExit(result: Result<unknown>): ScriptResult {
  if (result.ok) return SUCCESS
  if (result.error.code === 'unreachable') throw sshError(result.error)
  return { exitCode: 1, output: result.error.message }
}

/** Between two crashes a container has no process, but will have one again. */
const isStopped = ({ status }: Container): boolean => ['created', 'exited', 'dead'].includes(status)

/** Runs as the member's user. Null if the script has not begun, because the container `id` is not running. */
async function runIn(
  { client }: Project,
  id: string,
  member: Container,
  script: string,
  signal: AbortSignal,
): Promise<ScriptResult | null> {
  signal.throwIfAborted()
  const started = await exec(client, id, ['sh'], member.user)
  if (!started.ok && started.error.code === 'bad-answer') return null
  const whole = `cd /; export ${MEMBER_RUNS}=${isStopped(member) ? '' : 'yes'}\n${RUNUSER}\n${script}`
  const input = `{ (eval ${shellQuote(whole)}); } </dev/null 2>&1; printf '\\nquorate-ended %s\\n' $?; exit\n`
  const result = valueOf(await collect(valueOf(started), signal, { input, charactersMax: OUTPUT_CHARACTERS_MAX }))
  if (NOT_EXECUTED.includes(result.exitCode) || result.output.includes(CLOSED)) return null
  const end = ENDED.exec(result.output)
  if (end === null) throw new TextError(t`The container exited while a command was running in it.`)
  return { exitCode: Number(end[1]), output: result.output.slice(0, end.index) }
}

async function runInWorkshop(
  project: Project,
  member: Container,
  script: string,
  signal: AbortSignal,
): Promise<ScriptResult> {
  for (let tries = 0; ; tries += 1) {
    const result = await runIn(project, workshopOf(member), member, `${ENTER}\n${script}`, signal)
    if (result !== null) return result
    const opened = await openWorkshop(project.client, member)
    // Docker rejects the name of a workshop that it is still creating or removing.
    if (!opened.ok && (opened.error.code !== 'bad-answer' || tries === OPENING.tries)) return asExit(opened)
    if (tries === OPENING.tries) throw new TextError(t`The temporary container for ${member.name} did not start.`)
    await sleep(OPENING.pauseMs * tries ** 2, signal)
  }
}

async function takePlace(project: Project, member: Container, signal: AbortSignal): Promise<ScriptResult> {
  if (!isStopped(member)) return { exitCode: 1, output: 'quorate: Its container has been started.' }
  const opened = await runInWorkshop(project, member, ':', signal)
  return opened.exitCode === 0 ? asExit(await lendNames(project.client, member, true)) : opened
}

/** The service's start command may be the last line of a script. */
export async function runCommand(
  project: Project,
  name: string,
  { stop, start }: Service,
  { script, signal, prelude }: Command,
): Promise<ScriptResult> {
  const found = await project.find(name)
  if (!found.ok) throw new NotSentError(found.error)
  const member = found.value
  if (NO_WORK.includes(script)) return SUCCESS
  if (member === null) {
    if (script === stop) return SUCCESS
    throw new TextError(t`${name} has no container.`)
  }
  const registration = (await prelude?.()) ?? ''
  signal.throwIfAborted()
  if (script === stop) {
    const path = `/containers/${member.id}/stop?t=${stopSecondsOf(member)}`
    return asExit(await project.client.send({ method: 'POST', path, timeoutMs: NO_TIMEOUT, signal }, v.unknown()))
  }
  // It is not registered, since a cancellation would leave orphans for the server to reap.
  const isBeside = script.includes(BESIDE_SERVER) && member.status === 'running'
  const beside = isBeside ? await runIn(project, member.id, member, script, signal) : null
  if (beside !== null) return beside
  const placed = script.includes(IN_PLACE_OF_SERVER) ? await takePlace(project, member, signal) : SUCCESS
  if (placed.exitCode !== 0) return placed
  const lines = script.split('\n')
  const starts = lines.at(-1) === start
  const work = starts ? lines.slice(0, -1).join('\n') : script
  const result = work === '' ? SUCCESS : await runInWorkshop(project, member, `${registration}\n${work}`, signal)
  if (!starts || result.exitCode !== 0) return result
  signal.throwIfAborted()
  return asExit(await startAtItsAddress(project.client, member, project.lastRunning.get(name)))
}
