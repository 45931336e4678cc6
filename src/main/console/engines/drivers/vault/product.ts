import type { Product } from '../hashicorp/describe'

export const PRODUCT: Product = { id: 'vault', name: 'Vault', defaultPort: 8200, tokenVariable: 'VAULT_TOKEN' }
