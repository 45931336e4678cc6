/** The layout of `--help`, and `quorate help`. */
import { Command, Help, type HelpConfiguration } from 'commander'

export type HelpGroup = 'Observe:' | 'Operate:' | 'Learn:'

const withoutAlias = (text: string): string => text.replace(/^([\w -]+)\|[\w-]+/, '$1')

/** Aliases are old spellings, so the help leaves them out. `help` is listed once, at the top level. */
export const HELP_LAYOUT: HelpConfiguration = {
  commandUsage: (command) => withoutAlias(new Help().commandUsage(command)),
  subcommandTerm: (command) =>
    `${command.name()} ${command.usage().split('\n')[0] ?? ''}`.replace(' [options]', '').trimEnd(),
  visibleCommands: (command) => new Help().visibleCommands(command).filter((each) => command.commands.includes(each)),
}

export function helpCommand(program: Command): Command {
  return new Command('help')
    .description('show the help of a command')
    .argument('[command...]', 'for example: cluster attach')
    .action((words: readonly string[]) => {
      let command = program
      for (const word of words)
        command =
          command.commands.find((each) => [each.name(), ...each.aliases()].includes(word)) ??
          command.error(`unknown command '${word}'`)
      command.help()
    })
}
