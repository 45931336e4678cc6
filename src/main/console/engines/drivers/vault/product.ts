import type { Product } from '../hashicorp/describe'

export const PRODUCT: Product = { id: 'vault', name: 'Vault', defaultPort: 8200, tokenVariable: 'VAULT_TOKEN' }
/** Every service token has a cubbyhole in the replicated storage, which is deleted with the token. */
export const CANARY_PATH = 'cubbyhole/quorate-canary'
