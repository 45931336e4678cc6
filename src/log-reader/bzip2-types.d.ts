declare module '@openpgp/unbzip2-stream/lib/bit_iterator.js' {
  export default function bitIterator(next: () => Uint8Array): { readonly bytesRead: number }
}

declare module '@openpgp/unbzip2-stream/lib/bzip2.js' {
  const bzip2: {
    /** Returns the level, from 1 to 9. */
    header(bits: object): number
    /** Decodes a block, and returns the stream's checksum so far; null at its end. */
    decompress(
      bits: object,
      put: (byte: number) => void,
      work: Int32Array,
      size: number,
      checksum: number,
    ): number | null
  }
  export default bzip2
}
