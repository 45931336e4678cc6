import type { Translated } from '../../ui'
import type en from './messages.en'

export default {
  failures: {
    'invalid-input': { text: '输入无效。', hint: '请检查所填的值后重试。' },
    cancelled: { text: '操作已取消或已超时。', hint: '如有需要，请重试。' },
    internal: { text: '控制台内部出错。', hint: '请重试；若仍然出错，请查看数据目录中的日志。' },
    'not-found': { text: '所指的对象不存在，或已被移除。', hint: '请返回当前列表重新选择。' },
    disconnected: {
      text: '与控制台服务的连接已断开。',
      hint: '连接恢复后请先查看结果再重试：尚不清楚操作是否已生效。',
    },
    forbidden: { text: '你没有执行此操作所需的权限。', hint: '请联系此控制台的管理员。' },
    'approval-needed': { text: '此变更需要他人批准。', hint: '请对方在集群的“操作”页中批准，然后重试。' },
    'site-not-connected': { text: '此集群所在的站点未连接。', hint: '请在设置中查看其状态。' },
    'not-approved': {
      text: '主机命令未获批准。',
      hint: '请在系统对话框中允许，或在终端中用 quorate cluster service 设置。',
    },
    'too-large': { text: '内容过大，或同时进行的请求过多。', hint: '请缩小内容，或稍后重试。' },

    declared: { text: '此项由配置文件声明。', hint: '请修改该文件，然后重新加载服务器（SIGHUP）。' },
    'name-taken': { text: '已有同名的集群。', hint: '请换一个名称。' },
    'no-canary': { text: '这种集群没有金丝雀写入。', hint: '摘要依据的是引擎自身的信号。' },
    'canary-failed': { text: '金丝雀无法写入。', hint: '请检查它的凭据和权限，以及它的表是否存在。' },
    'circular-dependency': { text: '集群不能直接或间接地依赖自己。', hint: '请选择另一个集群。' },
    'name-needed': { text: '这台主机上有多个集群的成员。', hint: '请指明要纳管的集群。' },
    'needs-consent': { text: '该命令未获允许。', hint: '请在终端中添加。' },
    'not-delivered': { text: '消息未能送达。', hint: '请检查接收器，然后重新测试。' },
    'too-few-hosts': { text: '可达的主机太少，无法纳管该集群。', hint: '需要超过半数的主机。请检查其余主机后重试。' },
    'name-mismatch': { text: '输入的名称与集群名称不一致。', hint: '请完整输入集群的名称。' },
    'too-many': { text: '数量已达上限。', hint: '请先移除不再需要的项。' },

    unreachable: { text: '无法连接到该端点。', hint: '请检查地址、端口、防火墙，以及成员是否在运行。' },
    'tls-failed': { text: '未能建立 TLS 连接。', hint: '请确认该端口使用 TLS，并检查双方支持的版本。' },
    'certificate-rejected': { text: '证书被拒绝。', hint: '请检查 CA、证书的有效期，以及证书中的主机名。' },
    'auth-failed': { text: '认证失败。', hint: '请填写用户名和密码，并检查该用户的权限。' },
    'no-rights': { text: '该用户缺少权限。', hint: '授予权限后重试。' },
    'too-old': { text: '引擎版本过旧。', hint: '请升级该成员。' },
    'bad-answer': { text: '无法解析该成员的响应。', hint: '检查该端口上运行的服务，并查看其日志。' },
    'bad-kubeconfig': { text: 'kubeconfig 无法使用。', hint: '请检查该文件和上下文名称。' },
    'plugin-failed': {
      text: 'kubeconfig 的 exec 插件未提供凭据。',
      hint: '请在终端中用该上下文运行 kubectl，并按提示登录。',
    },
    'still-a-member': { text: '它仍是集群成员。', hint: '请先用其引擎自带的工具移除它。' },
    'wrong-engine': { text: '该服务是其他引擎，或是不受支持的引擎。', hint: '请填写受支持引擎的客户端端口。' },
    'bad-certificate': {
      text: '所给的证书或密钥无法使用。',
      hint: '请提供相互匹配、未加密且仍在有效期内的 PEM 文件。',
    },
    'different-clusters': { text: '这些端点属于不同的集群。', hint: '请将每个集群分别接入。' },
    'already-attached': { text: '这个集群已经接入。', hint: '请在左侧列表中打开它。' },

    unavailable: { text: '无法读取历史记录。', hint: '窗口顶部的提示会说明原因。' },

    'not-a-sandbox': { text: '此集群不是托管集群。', hint: '此操作只能用于由 Quorate 运行的集群。' },
    'not-running': { text: '集群或负载没有在运行。', hint: '请先启动它。' },
    'start-failed': { text: '进程未能启动。', hint: '请检查系统的内存、进程数和目录权限后重试。' },
    'prometheus-unreachable': { text: '无法连接到 Prometheus。', hint: '请检查地址，以及它是否在运行。' },
    'prometheus-refused': { text: 'Prometheus 拒绝了凭据。', hint: '请在集群菜单中输入令牌或密码。' },
    'prometheus-strange': { text: 'Prometheus 返回了异常的响应。', hint: '请检查地址和标签选择器。' },
    'port-in-use': { text: '所需的端口已被占用。', hint: '请结束占用端口的程序，或释放端口后重试。' },
    'no-space': { text: '磁盘空间已用尽。', hint: '请释放一些空间后重试。' },
    'wrong-folder': { text: '数据目录不属于这个节点。', hint: '请放回原来的目录，或删除该集群后重新创建。' },
    'wrong-state': { text: '当前状态下无法执行此操作。', hint: '状态可能刚刚改变；请查看当前状态后重试。' },
    unsupported: { text: '此系统不支持这项操作。', hint: '可以改为切断该节点的链路。' },
    'protocol-unsupported': { text: '该集群的协议不支持此操作。', hint: '可以创建使用其他协议的集群。' },
    'group-refused': { text: '集群的成员拒绝了这项操作。', hint: '可能有另一项变更正在进行；请查看成员后重试。' },
    'no-such-member': { text: '它不是该集群的成员。', hint: '请查看当前有哪些成员。' },
    'may-lose-writes': {
      text: '已停止或正在重建的成员可能持有已确认写入的唯一副本。',
      hint: '请先恢复它们，或确认放弃这些写入。',
    },
    'not-caught-up': {
      text: '该节点尚未追上进度，仍是学习者。',
      hint: '待它追上后，将其设为投票成员。如果它要替换另一个成员，再移除那个成员。',
    },
    'unknown-outcome': { text: '操作已经开始，结果未知。', hint: '请先查看各成员的状态，再决定是否重试。' },
    'no-leader': { text: '该集群目前没有领导者。', hint: '请等待选举完成，或恢复缺失的成员。' },
    'still-quorate': { text: '该集群仍有多数成员响应。', hint: '请用普通方式变更其成员。' },

    'bad-name': { text: '这不是有效的主机名。', hint: '请填写不含特殊字符的用户、主机和端口。' },
    'config-unreadable': { text: '无法读取 SSH 配置。', hint: '请修正提示中的文件。' },
    'ssh-failed': { text: '系统的 ssh 无法读取其配置。', hint: '请在终端中用 ssh 连接同一主机试试。' },
    'host-not-found': { text: '找不到该主机。', hint: '请检查 HostName 的拼写和域名服务器。' },
    'not-reached': { text: '无法连接到该主机。', hint: '请确认主机正在运行，并且你处于正确的网络中。' },
    'no-ssh': { text: '该地址没有 SSH 服务响应。', hint: '请检查端口，稍后再试。' },
    'no-common-algorithm': { text: 'SSH 服务器没有提供可安全使用的算法。', hint: '请更新该主机的 SSH 服务器。' },
    'host-unknown': { text: '该主机的密钥未知。', hint: '请与主机所有者核对指纹，然后用 ssh 连接一次。' },
    'host-key-changed': {
      text: '该主机的密钥与以前不同。',
      hint: '请询问主机所有者，可能有人在窃听。仅在确认新密钥正确后，才从 known_hosts 中删除旧的那一行。',
    },
    'host-key-revoked': { text: '该主机的密钥已被吊销。', hint: '请不要连接，并询问主机所有者。' },
    'login-rejected': { text: 'SSH 认证失败。', hint: '请检查用户名，并确认主机上已有你的密钥。' },
    'needs-system-ssh': {
      text: '只有 ssh 程序能连接该主机，而此处无法使用它。',
      hint: '请安装 OpenSSH 客户端。在 Windows 上，请为该主机添加使用 ProxyJump 和普通密钥的配置。',
    },
    'commands-refused': {
      text: '连接该主机需要在这台计算机上运行命令，但尚未获得允许。',
      hint: '请重新连接，阅读这些命令，确认是你自己的再允许。',
    },
    'connection-lost': { text: '与主机的连接已中断。', hint: '请检查网络，并在重试前先确认已发生的变化。' },
    refused: {
      text: '该主机拒绝打开通道。',
      hint: '其 SSH 服务器可能禁止此操作：请查看 AllowTcpForwarding 和 MaxSessions。',
    },
    'no-socket-files': {
      text: '经由其他主机连接需要套接字文件，而此处无法创建。',
      hint: 'Windows 上请改在 Linux 或 macOS 运行 quorate serve；其他系统请检查临时目录的空间。',
    },
    'no-node': { text: '该主机上没有 Node。', hint: '请在主机上安装 Node 20 或更新版本。' },
    'node-too-old': { text: '该主机上的 Node 版本过旧。', hint: '请在主机上安装 Node 20 或更新版本。' },
    'read-only': { text: '无法写入该主机的用户目录。', hint: '请让该用户可以写入自己的目录。' },
    'agent-changed': {
      text: '主机上的 Quorate 代理被改动过，因此没有启动。',
      hint: '请查明是谁改动的，删除它后重试。',
    },

    'nothing-to-do': { text: '没有需要更改的内容。', hint: '请选择其他值。' },
    'needs-yes': { text: '在远程主机上注入故障需要确认。', hint: '请确认，或运行不注入故障的测试。' },
    'not-sharded': { text: '此集群创建时没有启用分片。', hint: '请新建一个带分片的集群。' },
    'no-table': { text: '没有成员报告槽位表。', hint: '请先启动集群，然后重试。' },
    'needs-agreement': { text: '这需要成员就同一顺序达成一致。', hint: '请选择较弱的级别，或使用有领导者的集群。' },
    'level-refused': { text: '该集群无法提供这一一致性级别。', hint: '请选择较弱的级别。' },
    'needs-stop': { text: '这一项必须在没有成员运行时为全体一起更改。', hint: '请停止集群，更改后再启动。' },
    'would-lose-quorum': {
      text: '此时停止任何成员都会失去法定人数。',
      hint: '请恢复没有响应的成员；不能容忍失效的集群需要停止、更改，再启动。',
    },

    'disk-failed': { text: '写入磁盘时出错，节点已自行停止。', hint: '请检查磁盘，再启动该节点。' },
    'log-corrupt': { text: '节点的日志已损坏，无法启动。', hint: '请从其他成员重建它。' },
    'invariant-broken': {
      text: '节点发现自身状态不一致，已自行停止。',
      hint: '请保留其数据目录和日志，以便查明缺陷。',
    },
    'bad-start': { text: '节点收到的启动参数无法使用。', hint: '请检查其监听地址和端口。' },

    'write-failed': { text: '文件未能写入。', hint: '请换一个目录，或释放一些空间。' },
    'read-failed': { text: '文件未能读取。', hint: '请选择有权读取的 UTF-8 文本文件。' },

    other: { text: '操作未能完成。', hint: '请稍后重试。' },
  },
} satisfies Translated<typeof en>
