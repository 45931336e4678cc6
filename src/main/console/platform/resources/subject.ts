import { t, type Text } from '#core/base'

const SUBJECTS: Readonly<Record<string, (name: string) => Text>> = {
  cluster: (name) => t`The cluster ${name}`,
  entry: (name) => t`The entry point ${name}`,
  function: (name) => t`The function ${name}`,
  receiver: (name) => t`The receiver ${name}`,
  route: (name) => t`The route ${name}`,
  rule: (name) => t`The rule ${name}`,
  site: (name) => t`The site ${name}`,
}

/** Names an entry at the start of a sentence. */
export const subjectOf = (kind: string, name: string): Text => SUBJECTS[kind]?.(name) ?? t`The ${kind} ${name}`
