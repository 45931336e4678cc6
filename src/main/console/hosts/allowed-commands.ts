/**
 * Allowlist of SSH configuration commands that may run on this machine. The user has approved the exact text of each.
 */
import * as v from 'valibot'
import type { HostCommand } from '#contract/hosts'
import type { CommandsPrompt } from '#main/ssh'
import type { OpenDocument } from '../platform/data-directory'

const schema = v.array(v.object({ option: v.string(), text: v.string(), file: v.string() }))

export interface AllowedCommands {
  /**
   * Returns whether all commands may run. Prompts for those not yet allowed, and saves any response other than null as
   * approval.
   */
  authorize(
    question: CommandsPrompt,
    promptUser: (missing: readonly HostCommand[]) => Promise<string | null>,
  ): Promise<boolean>
}

/**
 * Opens the allowlist in the data folder, which only the user can access. An invalid file is moved aside, and the user
 * is prompted again for every command.
 */
export function openAllowedCommands(open: OpenDocument): AllowedCommands {
  const document = open('allowed-commands.json', schema, [])
  return {
    authorize: async ({ commands }, promptUser) => {
      // Line numbers are not compared, because a command may move within its file.
      const missing = (): readonly HostCommand[] =>
        commands.filter(
          (each) =>
            !document
              .get()
              .some(({ option, text, file }) => option === each.option && text === each.text && file === each.file),
        )
      if (missing().length === 0) return true
      if ((await promptUser(missing())) === null) return false
      document.set([...document.get(), ...missing().map(({ option, text, file }) => ({ option, text, file }))])
      return true
    },
  }
}
