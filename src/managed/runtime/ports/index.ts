export type { Disk, DiskFile } from './disk'
export type { Log } from './log'
export type { LogRecord, RecordLocation, RecoveredRecord, Storage, StorageFailureCode } from './storage'
export type { FrameCounts, LinkStatistics, Room, Transport } from './transport'
