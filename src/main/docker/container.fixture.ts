import * as v from 'valibot'
import { containerSchema, type Container } from './container'

const BLANK = { Id: 'c0', State: { Status: 'running' }, Config: {}, HostConfig: {}, NetworkSettings: {} }

export const containerOf = (name: string, fields: Partial<Container> = {}): Container => ({
  ...v.parse(containerSchema, { ...BLANK, Name: name }),
  project: 'shop',
  ...fields,
})
