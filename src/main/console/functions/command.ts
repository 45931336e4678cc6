/** The command of a function: a program, or a JavaScript module. */
import { accessSync, constants, statSync } from 'node:fs'
import path from 'node:path'
import { t, type Text } from '#core/base'

export const isModule = (file: string): boolean => /\.[cm]?js$/.test(file)

const isFile = (file: string, mode = constants.R_OK): boolean => {
  try {
    accessSync(file, mode)
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/**
 * Makes a local command independent of its directory, since it runs in an empty one. That covers the program, arguments
 * that begin with ./ or ../, and a first argument that names a file, as in `python3 hook.py`.
 */
export const resolveCommand = (command: readonly string[], directory: string): string[] =>
  command.map((word, index) => {
    const resolved = path.resolve(directory, word)
    const isPath =
      index === 0
        ? word.includes('/') || isModule(word)
        : /^\.\.?\//.test(word) || (index === 1 && /[./]/.test(word) && isFile(resolved))
    return isPath && !path.isAbsolute(word) ? resolved : word
  })

/** Returns why a command cannot be one of an SSH host, or null. */
export const remoteMistake = ([program = '']: readonly string[]): Text | null =>
  (program.includes('/') || isModule(program)) && !program.startsWith('/')
    ? t`If the function runs on an SSH host, specify the file’s absolute path on that host.`
    : null

/** Returns why a resolved command cannot run on this machine, or null. */
export function localMistake([program = '']: readonly string[]): Text | null {
  if (!path.isAbsolute(program)) {
    const folders = (process.env['PATH'] ?? '').split(path.delimiter).filter((each) => path.isAbsolute(each))
    if (folders.some((folder) => isFile(path.join(folder, program), constants.X_OK))) return null
    return t`There is no program ${program} in the console's PATH. To run a file, specify its path, such as ./${program}.`
  }
  if (!isFile(program, constants.F_OK)) return t`There is no file ${program}.`
  return isModule(program) || isFile(program, constants.X_OK) ? null : t`${program} is not executable.`
}
