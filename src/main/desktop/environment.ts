/** The environment of child processes: the user's own, without variables that would change how they run. */
const EXCLUDED_VARIABLES = ['ELECTRON_RUN_AS_NODE', 'NODE_OPTIONS']

export function childEnvironment(environment: NodeJS.ProcessEnv = process.env): Record<string, string> {
  const entries = Object.entries(environment).filter(
    (entry): entry is [string, string] => entry[1] !== undefined && !EXCLUDED_VARIABLES.includes(entry[0]),
  )
  return Object.fromEntries(entries)
}
