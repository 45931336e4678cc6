/** Explains a command that failed on a member's host. */
import type { Service } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { bySurface, redactCommand, redactMessage, remedy, t } from '#core/base'
import type { ShellResult } from './verb'

const OUTPUT_CHARACTERS_MAX = 400

export const CHECK_COMMANDS = bySurface(
  t`Check the member’s log, then review its host commands with quorate cluster service.`,
  t`Check the member’s log, and its host commands ${remedy.using('cluster service')}.`,
)

/** `command` is quoted if given; omit it for a long script. */
export function commandFailure(
  { name, service: { host } }: { readonly name: string; readonly service: Service },
  { exitCode, output }: ShellResult,
  command?: string,
): Explanation {
  const tail = redactMessage(output.trim()).slice(-OUTPUT_CHARACTERS_MAX).replace(/\s+/g, ' ')
  const what = command === undefined ? t`the command for ${name}` : `\`${redactCommand(command)}\``
  return {
    message: tail
      ? t`On ${host}, ${what} exited with ${exitCode}: ${tail}`
      : t`On ${host}, ${what} exited with ${exitCode}.`,
    advice: CHECK_COMMANDS,
  }
}
