export { Collection } from './collection'
export {
  defineCollection,
  defineResource,
  enabledKey,
  isEnabled,
  listSection,
  nameOf,
  sectionOf,
  type ChangeContext,
  type Clusters,
  type Controller,
  type Resource,
  type Saved,
  type Section,
  type StoredList,
} from './define'
export { Resources } from './resources'
export { KeptSecret } from './spec'
