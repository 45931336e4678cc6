/**
 * The cryptography that a Byzantine protocol needs, injected to keep the core pure. Real processes use Ed25519 (RFC
 * 8032) and SHA-256; the simulator uses a cheap scheme in which only a key's holder can sign.
 */
export interface Signer {
  /** Signs as this node. */
  sign(bytes: Uint8Array): Uint8Array
  /** True if `nodeId` signed exactly these bytes. */
  verify(nodeId: string, bytes: Uint8Array, signature: Uint8Array): boolean
  /** A collision-resistant digest of 32 bytes. */
  digest(bytes: Uint8Array): Uint8Array
}
