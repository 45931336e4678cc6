/** The commands of SSH configurations that may run on this machine: a person has seen each of them, word for word. */
import path from 'node:path'
import * as v from 'valibot'
import type { HostCommand } from '../../contract/hosts'
import type { CommandsQuestion } from '../ssh'
import { openDocument } from './data-directory'

const schema = v.array(v.object({ option: v.string(), text: v.string(), file: v.string() }))

export interface AllowedCommands {
  /**
   * Returns whether all may run. Asks for those that nobody has allowed yet, and remembers every answer but null as a
   * yes.
   */
  ask(question: CommandsQuestion, person: (missing: readonly HostCommand[]) => Promise<string | null>): Promise<boolean>
}

/**
 * Remembers them in the data folder, which belongs to the user alone. A file that cannot be used is set aside, and
 * everything is asked again.
 */
export function openAllowedCommands(dataDirectory: string, nowMs: () => number): AllowedCommands {
  const document = openDocument(path.join(dataDirectory, 'allowed-commands.json'), schema, [], nowMs)
  return {
    ask: async ({ commands }, person) => {
      // The line on which a command stands may change.
      const missing = (): readonly HostCommand[] =>
        commands.filter(
          (each) =>
            !document
              .get()
              .some(({ option, text, file }) => option === each.option && text === each.text && file === each.file),
        )
      if (missing().length === 0) return true
      if ((await person(missing())) === null) return false
      document.set([...document.get(), ...missing().map(({ option, text, file }) => ({ option, text, file }))])
      return true
    },
  }
}
