/** A long script that runs detached on a host, so that it outlives the connection and the console. */
import { t, TextError } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import { sleep } from '../../platform/time/wait'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { COPIED_KEY } from '../progress'
import { OperationError, type Context, type Step } from '../verb'
import type { Target } from './hook'
import { PLAN_AGAIN, changeHost, fieldsOf, hostFailure, readHost } from './host'
import { header, piped, RENEW_MARK } from './shell'
import { HOST_TIMEOUT_MS, hostStep, type Script } from './steps'

const JOB_TIMEOUT_MS = 14 * 24 * 3_600_000
/** A host that is silent for this long must not hold up the cluster's other operations. */
const SILENCE_MS_MAX = 120_000
const POLL_MS = { step: 200, max: 3_000 }

/** Only whole percents are journaled. */
export function reportCopied(context: Pick<Context<unknown>, 'remember'>, bytes: number, totalBytes: number): void {
  if (!(totalBytes > 0 && bytes >= 0)) return
  const percent = Math.min(100, Math.floor((100 * bytes) / totalBytes))
  context.remember(COPIED_KEY, `${Math.round((percent * totalBytes) / 100)} ${totalBytes}`)
}

export interface Job<Control> extends Script<Control> {
  /** Runs after a failure or a cancellation. */
  readonly cleanUp?: string
  /** `script` prints the KiB that are done. */
  readonly progress?: { readonly script: string; readonly totalBytes: number }
}

/** Only whole lines, since the redactor may know a secret by the start of its line. */
const LAST_LINES = '{ echo; cat "$job/output"; } | tail -c 2000 | sed 1d'

/**
 * The job's processes hold a lock on its folder, so neither a reboot nor a reused process id misleads. It ends itself
 * before it fills a volume that its effects name.
 */
export function jobStep<Control>(target: Target, { cleanUp = ':', progress, ...step }: Job<Control>): Step<Control> {
  const { host } = target.service
  const common = `job=$work/job-${shellQuote(step.id)}; runs() { [ -d "$job" ] && ! flock -sn "$job" true; }`
  const status = `${common}
if [ "$(cat "$job/exit")" = 0 ]; then echo state=done
elif runs; then echo state=running; echo "copied=$(${progress?.script ?? ':'})"
elif [ -d "$job" ]; then code=$(cat "$job/exit"); ${LAST_LINES}; printf '\\nstate=ended\\ncode=%s\\n' "$code"
else echo state=none; fi`
  const volumes = (step.effects ?? []).flatMap((effect) =>
    effect.kind === 'takes-space' && effect.bytes >= 0 ? shellQuote(effect.path) : [],
  )
  // The output stays in memory until there is room for it: a job may have filled the disk.
  const body = (secrets: string): string => `${header(target)}\n${common}
head -c 16K /dev/urandom >"$job/room"
output=$(exec 2>&1; set -e\n${secrets}\n(\n${step.script}\n) &\nwatched ${volumes.join(' ')}); code=$?
[ $code = 0 ] || (${cleanUp})
${RENEW_MARK}
rm -f "$job/room"; printf '%s\\n' "$output" | tail -c 8K >"$job/output"; echo $code >"$job/exit"; sync -f "$job"`
  const launch = (secrets: string): string => `${common}
[ "$(cat "$job/exit")" != 0 ] || exit 0
rm -rf "$job"; mkdir "$job"; exec 8<"$job"; flock 8; export job
${piped(`echo $$ >"$job/pid" || exit\n${body(secrets)}`, 'setsid -f')} >/dev/null 2>&1`
  const cancel = `${common}
[ -d "$job" ] || exit 0
for signal in TERM KILL; do ! runs || { kill -s $signal -- "-$(cat "$job/pid")"; flock -sw 5 "$job" true; ${RENEW_MARK}; }; done
! runs || fail 'The job does not end.'
exec 9<"$home"; flock -w 5 9 || fail "Another repair still works on $dir."
(${cleanUp}) && rm -rf "$job"`
  const failedKey = `${step.id}-failed`
  const silent = (): OperationError =>
    new OperationError(
      {
        message: t`${host} is not responding. "${step.title}" may still be running there.`,
        advice: t`Once the host is back, continue the operation.`,
        mayPass: true,
      },
      { hadNoEffect: true },
    )
  /** Null if the host does not answer. */
  const ask = (context: Context<Control>, script: string): Promise<string | null> =>
    withTimeoutOr(
      readHost(context, target, script).catch((error: unknown) => {
        if (error instanceof OperationError) throw error
        return null
      }),
      3 * HOST_TIMEOUT_MS,
      null,
    )
  let [polls, silentSinceMs] = [0, Infinity]
  return hostStep(target, {
    timeoutMs: JOB_TIMEOUT_MS,
    async isDone(context) {
      await sleep(Math.min(POLL_MS.max, POLL_MS.step * polls++), context.signal)
      const output = await ask(context, status)
      silentSinceMs = output === null ? Math.min(silentSinceMs, performance.now()) : Infinity
      if (performance.now() - silentSinceMs > SILENCE_MS_MAX) throw new OperationError(silent().explanation)
      if (output === null) throw new TextError(t`${host} is not responding.`)
      const { state, copied, code } = fieldsOf(output)
      if (state === 'running') {
        context.remember(failedKey, 'no')
        if (progress) reportCopied(context, Number(copied) * 1_024, progress.totalBytes)
        // An error keeps the runner from sending the step again.
        throw new TextError(t`The job is still running.`)
      }
      if (progress) context.remember(COPIED_KEY, '')
      if (state === 'done' || code === '0') return true
      // A failure is reported once. After that, a continued run tries again.
      if (context.recall(failedKey) !== 'no') return false
      context.remember(failedKey, 'yes')
      if (code) throw hostFailure(target, Number(code), output.replace(/\nstate=ended[^]*/, ''), step.advice)
      throw new OperationError({
        message: t`${target.member.name} on ${host}: The job was lost, possibly because of a reboot or a full disk.`,
        advice: step.advice ?? PLAN_AGAIN,
      })
    },
    async send(context) {
      await changeHost(context, target, launch((await step.secrets?.(context)) ?? ''))
      context.remember(failedKey, 'no')
    },
    async undo(context) {
      if ((await ask(context, cancel)) === null) throw silent()
    },
    ...step,
  })
}
