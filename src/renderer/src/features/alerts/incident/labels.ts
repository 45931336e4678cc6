import { t } from '#core/base'

export const ACTIVITY_HEADINGS = { course: t`Timeline`, done: t.context('incidents')`What was done` }

export const lossStateLabels = (name: string) => ({
  unread: t`${name}’s files were not read, so more writes may be lost.`,
  'on-disk': t`These writes are not saved yet. Starting ${name} by hand may erase the only copy.`,
  saved: t`A copy of these writes has been saved. Quorate does not apply it to the new primary.`,
  archived: t`These writes were erased on ${name}. The log archive may still contain them.`,
  gone: t`These writes were erased on ${name}. There is no known copy.`,
})
