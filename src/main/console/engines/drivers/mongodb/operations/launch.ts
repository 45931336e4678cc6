/** Where a container's mongod has its data, unless a configuration file decides that. Pure. */
import type { LaunchReader } from '#console/operations/deployment'

export const readLaunch: LaunchReader = ({ script }) => {
  const usesDefault = /\bmongod\b|--replSet/.test(script) && !/\s(--config|-f)\b|bitnami/.test(script)
  const dataDirectory = /--dbpath[= ]['"]?(\/[^\s;'"]+)/.exec(script)?.[1] ?? (usesDefault && '/data/db')
  return { options: '', ...(dataDirectory && { dataDirectory }) }
}
