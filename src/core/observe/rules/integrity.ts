/** Data that is lost, damaged, or of another cluster. */
import type { SharedRule } from './rule'

export const INTEGRITY_RULES = [
  {
    code: 'data-lost',
    severity: 'critical',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    comesWith: 'standby-astray',
    isNewFailure: true,
    isNeverSuppressed: true,
    translations: {
      en: {
        title: 'Data lost',
        description: 'A failover lost writes, or a member proves that committed entries are missing.',
        'issue.data-lost.leader':
          'Acknowledged writes are lost. {name} has {had} entries committed, and {leader}, a later leader, has only {has}.',
        'issue.data-lost.told':
          'Acknowledged writes are lost. {name} has committed entries that {leader}, a later leader, lacks.',
        'issue.data-lost.own':
          '{name} has lost data: it had {had} committed entries on its disk, and has only {has} now.',
        'cause.data-lost':
          'A disk lost what was written to it, or an old or shortened data directory was put in the place of the right one.',
        'advice.save-data':
          'Stop writing to the cluster and copy the data directory of this member before anything else: it still holds what the others lost. Then replace the member.',
        'advice.replace-member':
          'Replace it: neither what it acknowledged nor how it voted can be relied on. Then determine what was lost.',
      },
      'zh-CN': {
        title: '数据丢失',
        description: '故障转移丢失了写入，或有成员证明已提交的日志缺失。',
        'issue.data-lost.leader':
          '已确认的写入丢失了。{name} 已提交 {had} 条日志，而之后的领导者 {leader} 只有 {has} 条。',
        'issue.data-lost.told': '已确认的写入丢失了。{name} 有已提交的日志，而之后的领导者 {leader} 没有这些日志。',
        'issue.data-lost.own': '{name} 丢失了数据：其磁盘上曾有 {had} 条已提交的日志，现在只有 {has} 条。',
        'cause.data-lost': '磁盘丢失了已写入的内容，或正确的数据目录被旧的或被截短的目录替换。',
        'advice.save-data':
          '停止写入该集群，并首先复制此成员的数据目录：它仍保存着其他成员丢失的内容。然后替换该成员。',
        'advice.replace-member': '替换它：它确认过的内容和投过的票都不可靠。然后查明丢失了什么。',
      },
    },
  },
  {
    code: 'other-cluster',
    severity: 'critical',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: true,
    family: 'member',
    isSpecific: true,
    isNeverSuppressed: true,
    translations: {
      en: {
        title: 'Address serves another cluster',
        description: 'Another cluster responds at a member’s address.',
        'issue.other-cluster':
          'The address of {name}, {endpoint}, serves another cluster. Clients that connect there use other data.',
        'cause.other-cluster': 'The member was started as a new cluster, or the address now leads to another server.',
        'advice.other-cluster':
          'Keep clients away from that address, and check which server it leads to. Save what they wrote there before you rebuild the member. If the address was listed by mistake, or the cluster was replaced on purpose, detach the cluster and attach it again.',
      },
      'zh-CN': {
        title: '地址服务于另一个集群',
        description: '另一个集群在成员的地址上作出响应。',
        'issue.other-cluster': '{name} 的地址 {endpoint} 现在服务于另一个集群。连接到那里的客户端使用的是另一份数据。',
        'cause.other-cluster': '该成员被作为新集群启动，或该地址现在指向别的服务器。',
        'advice.other-cluster':
          '让客户端避开该地址，并确认它指向哪台服务器。重建该成员之前，先保存客户端写到那里的数据。如果该地址是误填的，或集群是有意替换的，请断开后重新接入。',
      },
    },
  },
  {
    code: 'member-damaged',
    severity: 'critical',
    pendingForMs: 0,
    resolveAfterMs: 3_000,
    notify: true,
    needs: 'engine',
    family: 'member',
    isSpecific: true,
    isNeverSuppressed: true,
    translations: {
      en: {
        title: 'Member damaged',
        description: 'A member’s data is corrupt or incomplete.',
        'issue.member-damaged': 'The data of {name} is damaged. It does not vote until it is rebuilt.',
        'cause.damaged':
          'Its disk lost or changed what was written, or files in its data directory were changed, removed or replaced.',
        'advice.refill':
          'Rebuild it from the others, in the Lab or with the command quorate cluster member refill. If too few others are left for that, quorate cluster recover shows the options.',
      },
      'zh-CN': {
        title: '成员数据损坏',
        description: '有成员的数据已损坏或不完整。',
        'issue.member-damaged': '{name} 的数据已损坏。重建之前它不参与投票。',
        'cause.damaged': '磁盘丢失或改动了已写入的内容，或其数据目录中的文件被修改、删除或替换。',
        'advice.refill':
          '用其他成员重建它：在实验室中操作，或使用命令 quorate cluster member refill。如果剩下的成员太少，quorate cluster recover 会说明如何继续。',
      },
    },
  },
] as const satisfies readonly SharedRule[]
