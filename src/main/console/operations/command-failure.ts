/** Explains a command that failed on a member's host. */
import type { Service } from '#contract/operation-settings'
import type { Explanation } from '#contract/plans'
import { redactCommand, redactMessage, t } from '#core/base'
import { text, type ShellResult } from './verb'

const OUTPUT_CHARACTERS_MAX = 400

export const CHECK_COMMANDS = t`Check the member’s log, and its host commands: quorate cluster service.`

/** `command` is quoted if given; omit it for a long script. */
export function commandFailure(
  { name, service: { host } }: { readonly name: string; readonly service: Service },
  { exitCode, output }: ShellResult,
  command?: string,
): Explanation {
  const tail = redactMessage(output.trim()).slice(-OUTPUT_CHARACTERS_MAX).replace(/\s+/g, ' ')
  const quoted = command && `\`${redactCommand(command)}\``
  return {
    message: text(
      `On ${host}, ${quoted ?? `the command for ${name}`} exited with ${exitCode}${tail ? `: ${tail}` : '.'}`,
      `在 ${host} 上，${quoted ? `${quoted} ` : `为 ${name} 运行的命令`}的退出码为 ${exitCode}${tail ? `：${tail}` : '。'}`,
    ),
    advice: CHECK_COMMANDS,
  }
}
