/** The layout of `--help`, and `quorate help`. */
import { Command, Help, type HelpConfiguration } from 'commander'
import { isPackaged } from '../installed'
import { DEFAULT_COLUMNS, screenColumns, isFitted } from '../terminal/screen'
import { wrapped } from '../terminal/wrap'
import { EXIT_CODES_HELP } from './exit-codes'
import { printed, type Finish } from './outcome'
import { SERVER_HELP } from './server-option'

export type HelpGroup = 'Observe:' | 'Operate:' | 'Learn:'

export const RESOURCES_GROUP = 'Resources:'

/** Commands that answer one question are listed together. */
export const REGROUPED: Readonly<Record<string, string>> = {
  readiness: 'Readiness:',
  parameters: 'Readiness:',
  outlook: 'Readiness:',
  anomalies: 'Readiness:',
  tune: 'Readiness:',
  resource: RESOURCES_GROUP,
  help: 'Operate:',
}

/** It fits 80 columns and 24 lines. */
const BRIEF_HELP = `Usage: quorate <command> [cluster] [options]

Common commands:
  status       show every cluster, worst first
  incidents    list incidents; "incidents show" gives cause and next step
  alerts       list and silence alerts
  observe      show the members of a cluster, with roles and lag
  logs         print the members' logs, merged by time
  sessions     show connections, and which sessions are blocking others
  readiness    check what the next failover or restart would do
  plan         plan a switchover, a repair or another change
  apply        run a plan
  maintenance  take a host out for a reboot, and bring it back

Examples:
  $ quorate cluster attach 10.0.0.1:2379 orders
  $ quorate cluster setup compose://shop
  $ quorate diagnose compose://shop
  $ quorate incidents show

--json prints JSON. --server URL works on a server, with QUORATE_TOKEN.
Every command has its own --help, and --version prints the version.
All commands, variables and exit codes: quorate help --all
`

const AFTER_ALL_COMMANDS = `
Examples:
  $ quorate observe 10.0.0.1:2379
  $ quorate cluster attach ENGINE://10.0.0.1:2379 orders
  $ quorate status
  $ quorate incidents orders --since 2h
  $ quorate cluster up demo
  $ quorate data put demo greeting hello

Specify a cluster's name or id as the first argument, or with --cluster NAME.
Every command has its own --help.${isPackaged ? ' Without a command, quorate opens its window.' : ''}
${SERVER_HELP}
${EXIT_CODES_HELP}`

/** `help` is listed once, at the top level. */
export const HELP_LAYOUT: HelpConfiguration = {
  formatHelp: (command, help) => (command.parent ? new Help().formatHelp(command, help) : BRIEF_HELP),
  subcommandTerm: (command) =>
    `${command.name()} ${command.usage().split('\n')[0] ?? ''}`.replace(' [options]', '').trimEnd(),
  visibleCommands: (command) => new Help().visibleCommands(command).filter((each) => command.commands.includes(each)),
}

/** A break in the middle of a paragraph, where its line of source was full. */
const SOURCE_BREAK = /^(\S.{80,}[^:\n])\n(?=\S)/gm
/** The indentation, with the term of a list. */
const HANGING = /^ *(?:\S.{0,36}? {2,})?/
const EXAMPLE = /^ +[${]/

/** Commander wraps only its own lists, and not the text after them. */
export const fittedHelp = (text: string): string =>
  (isFitted() ? text.replace(SOURCE_BREAK, '$1 ') : text)
    .split('\n')
    .flatMap((line) => (EXAMPLE.test(line) ? line : wrapped(line, HANGING.exec(line)?.[0].length)))
    .join('\n')

function fullHelp(program: Command): string {
  const help = Object.assign(program.createHelp(), {
    helpWidth: isFitted() ? screenColumns() : DEFAULT_COLUMNS,
    subcommandTerm: (command: Command) => command.name(),
  })
  return fittedHelp(new Help().formatHelp(program, help) + AFTER_ALL_COMMANDS)
}

export function helpCommand(program: Command, finish: Finish): Command {
  return new Command('help')
    .description('show help for a command')
    .argument('[command...]', 'for example: cluster attach')
    .option('--all', 'list every command')
    .action((words: readonly string[], { all }: { all?: boolean }) => {
      if (all && words.length === 0) return finish(printed(fullHelp(program)))
      let command = program
      for (const word of words)
        command = command.commands.find((each) => each.name() === word) ?? command.error(`unknown command '${word}'`)
      return command.help()
    })
}
