import type { Command } from 'commander'
import { createProgram } from '#main/cli/program'

const unused = (): never => {
  throw new Error('The docs only inspect the commands.')
}

const allCommands = (command: Command): Command[] => [command, ...command.commands.flatMap(allCommands)]

/** Returns the real command tree, in which every command parses its arguments and then does nothing. */
export async function inertProgram(only?: string): Promise<Command> {
  const program = await createProgram(
    {
      version: '0.0.0',
      dataDirectory: '~/.config/Quorate',
      environment: {},
      serve: unused,
      up: unused,
      write: { out: () => undefined, err: () => undefined },
      simulator: { workerFile: '', isTerminal: false, stop: unused },
    },
    unused,
    only,
  )
  for (const command of allCommands(program)) command.action(() => undefined)
  return program
}
