export { declaredSchema } from './declared'
export { createRegistry, type Registry } from './registry'
export { detachedSchema, registrySchema } from './stored'
