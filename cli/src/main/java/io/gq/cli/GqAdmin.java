package io.gq.cli;

import io.gq.cli.activity.AuditCommand;
import io.gq.cli.activity.ListConnectionsCommand;
import io.gq.cli.backup.BackupCommand;
import io.gq.cli.cluster.AdoptStoreCommand;
import io.gq.cli.cluster.BalanceLeadersCommand;
import io.gq.cli.cluster.DescribeClusterCommand;
import io.gq.cli.cluster.FinalizeUpgradeCommand;
import io.gq.cli.cluster.RecoverPartitionsCommand;
import io.gq.cli.cluster.TransferLeaderCommand;
import io.gq.cli.cluster.VerifyCommand;
import io.gq.cli.cluster.WhyNoLeaderCommand;
import io.gq.cli.config.DescribeConfigCommand;
import io.gq.cli.config.SetConfigCommand;
import io.gq.cli.definitions.ApplyCommand;
import io.gq.cli.definitions.ExportCommand;
import io.gq.cli.definitions.ImportRabbitMqCommand;
import io.gq.cli.doctor.DoctorCommand;
import io.gq.cli.exchange.CreateBindingCommand;
import io.gq.cli.exchange.CreateExchangeCommand;
import io.gq.cli.exchange.DeleteBindingCommand;
import io.gq.cli.exchange.DeleteExchangeCommand;
import io.gq.cli.exchange.DeleteTemporaryQueueCommand;
import io.gq.cli.exchange.ListBindingsCommand;
import io.gq.cli.exchange.ListExchangesCommand;
import io.gq.cli.exchange.ListTemporaryQueuesCommand;
import io.gq.cli.group.DeleteGroupCommand;
import io.gq.cli.group.DescribeGroupCommand;
import io.gq.cli.group.ListGroupsCommand;
import io.gq.cli.group.ResetOffsetsCommand;
import io.gq.cli.half.ListHalfMessagesCommand;
import io.gq.cli.half.ResolveHalfMessagesCommand;
import io.gq.cli.mirror.ImportKafkaCommand;
import io.gq.cli.mirror.PromoteCommand;
import io.gq.cli.move.CancelMovesCommand;
import io.gq.cli.move.ListMovesCommand;
import io.gq.cli.move.MoveReplicaCommand;
import io.gq.cli.move.SetReplicasCommand;
import io.gq.cli.profile.ProfileCommand;
import io.gq.cli.queue.AlterQueueCommand;
import io.gq.cli.queue.CreateQueueCommand;
import io.gq.cli.queue.DeleteQueueCommand;
import io.gq.cli.queue.DescribeQueueCommand;
import io.gq.cli.queue.ListQueuesCommand;
import io.gq.cli.queue.PauseQueueCommand;
import io.gq.cli.queue.PurgeQueueCommand;
import io.gq.cli.queue.ResumeQueueCommand;
import io.gq.cli.restore.ListBackupsCommand;
import io.gq.cli.restore.PruneBackupsCommand;
import io.gq.cli.restore.RestoreCommand;
import io.gq.cli.restore.VerifyBackupCommand;
import io.gq.cli.route.AlterRouteCommand;
import io.gq.cli.route.CreateRouteCommand;
import io.gq.cli.route.DeleteRouteCommand;
import io.gq.cli.route.DescribeRouteCommand;
import io.gq.cli.route.ListRoutesCommand;
import io.gq.cli.route.PauseRouteCommand;
import io.gq.cli.route.ResumeRouteCommand;
import io.gq.cli.scaling.DrainCommand;
import io.gq.cli.scaling.ListBrokersCommand;
import io.gq.cli.scaling.RebalanceCommand;
import io.gq.cli.scaling.RemoveBrokerCommand;
import io.gq.cli.scaling.UndrainCommand;
import io.gq.cli.security.AlterUserCommand;
import io.gq.cli.security.CheckTokenCommand;
import io.gq.cli.security.CreateTokenCommand;
import io.gq.cli.security.CreateUserCommand;
import io.gq.cli.security.DeleteIssuerCommand;
import io.gq.cli.security.DeleteQuotaCommand;
import io.gq.cli.security.DeleteTenantCommand;
import io.gq.cli.security.DeleteUserCommand;
import io.gq.cli.security.DescribeSecurityCommand;
import io.gq.cli.security.DisableUserCommand;
import io.gq.cli.security.EnableUserCommand;
import io.gq.cli.security.GrantCommand;
import io.gq.cli.security.ListAclsCommand;
import io.gq.cli.security.ListIssuersCommand;
import io.gq.cli.security.ListQuotasCommand;
import io.gq.cli.security.ListTenantsCommand;
import io.gq.cli.security.ListTokensCommand;
import io.gq.cli.security.ListUsersCommand;
import io.gq.cli.security.RevokeCommand;
import io.gq.cli.security.RevokeTokenCommand;
import io.gq.cli.security.SetIssuerCommand;
import io.gq.cli.security.SetPasswordCommand;
import io.gq.cli.security.SetQuotaCommand;
import io.gq.cli.security.SetSecurityModeCommand;
import io.gq.cli.security.SetTenantCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Commands;
import io.gq.cli.support.Terminal;
import io.gq.cli.topic.AddPartitionsCommand;
import io.gq.cli.topic.AlterTopicCommand;
import io.gq.cli.topic.CreateTopicCommand;
import io.gq.cli.topic.DeleteRecordsCommand;
import io.gq.cli.topic.DeleteTopicCommand;
import io.gq.cli.topic.DescribeTopicCommand;
import io.gq.cli.topic.ListTopicsCommand;
import io.gq.cli.transaction.AbortTransactionCommand;
import io.gq.cli.transaction.ListTransactionsCommand;
import io.gq.core.Version;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code gq-admin}: topics and the cluster. */
@Command(
        name = "gq-admin",
        mixinStandardHelpOptions = true,
        version = "gq-admin " + Version.NUMBER,
        description = "Manage topics, queues, groups, users and the cluster.")
@CommandHelp(
        examples = {"gq-admin create-topic logs --partitions 3", "gq-admin describe-cluster --bootstrap broker1:9092"})
public final class GqAdmin {

    private GqAdmin() {}

    public static void main(String[] args) {
        System.exit(run(Terminal.ofProcess(), args));
    }

    static int run(Terminal terminal, String... args) {
        return commands(terminal).run(args);
    }

    /** The complete command tree, for tools that inspect it. */
    public static CommandLine commandLine(Terminal terminal) {
        return commands(terminal).commandLine();
    }

    private static Commands commands(Terminal terminal) {
        return new Commands(new CommandLine(new GqAdmin()), terminal)
                .add(CreateTopicCommand.class)
                .add(ListTopicsCommand.class)
                .add(DescribeTopicCommand.class)
                .add(AlterTopicCommand.class)
                .add(DeleteTopicCommand.class)
                .add(AddPartitionsCommand.class)
                .add(DeleteRecordsCommand.class)
                .add(ListHalfMessagesCommand.class)
                .add(ResolveHalfMessagesCommand.class)
                .add(CreateRouteCommand.class)
                .add(ListRoutesCommand.class)
                .add(DescribeRouteCommand.class)
                .add(AlterRouteCommand.class)
                .add(PauseRouteCommand.class)
                .add(ResumeRouteCommand.class)
                .add(DeleteRouteCommand.class)
                .add(CreateExchangeCommand.class)
                .add(ListExchangesCommand.class)
                .add(DeleteExchangeCommand.class)
                .add(CreateBindingCommand.class)
                .add(ListBindingsCommand.class)
                .add(DeleteBindingCommand.class)
                .add(ListTemporaryQueuesCommand.class)
                .add(DeleteTemporaryQueueCommand.class)
                .add(DescribeClusterCommand.class)
                .add(ListBrokersCommand.class)
                .add(ListConnectionsCommand.class)
                .add(DrainCommand.class)
                .add(UndrainCommand.class)
                .add(RemoveBrokerCommand.class)
                .add(RebalanceCommand.class)
                .add(DescribeConfigCommand.class)
                .add(SetConfigCommand.class)
                .add(TransferLeaderCommand.class)
                .add(BalanceLeadersCommand.class)
                .add(DoctorCommand.class)
                .add(MoveReplicaCommand.class)
                .add(SetReplicasCommand.class)
                .add(ListMovesCommand.class)
                .add(CancelMovesCommand.class)
                .add(WhyNoLeaderCommand.class)
                .add(RecoverPartitionsCommand.class)
                .add(VerifyCommand.class)
                .add(ExportCommand.class)
                .add(ApplyCommand.class)
                .add(BackupCommand.class)
                .add(RestoreCommand.class)
                .add(ListBackupsCommand.class)
                .add(VerifyBackupCommand.class)
                .add(PruneBackupsCommand.class)
                .add(ListGroupsCommand.class)
                .add(DescribeGroupCommand.class)
                .add(ResetOffsetsCommand.class)
                .add(DeleteGroupCommand.class)
                .add(ListTransactionsCommand.class)
                .add(AbortTransactionCommand.class)
                .add(CreateQueueCommand.class)
                .add(ListQueuesCommand.class)
                .add(DescribeQueueCommand.class)
                .add(AlterQueueCommand.class)
                .add(PauseQueueCommand.class)
                .add(ResumeQueueCommand.class)
                .add(PurgeQueueCommand.class)
                .add(DeleteQueueCommand.class)
                .add(CreateUserCommand.class)
                .add(ListUsersCommand.class)
                .add(AlterUserCommand.class)
                .add(SetPasswordCommand.class)
                .add(DisableUserCommand.class)
                .add(EnableUserCommand.class)
                .add(DeleteUserCommand.class)
                .add(CreateTokenCommand.class)
                .add(ListTokensCommand.class)
                .add(RevokeTokenCommand.class)
                .add(GrantCommand.class)
                .add(RevokeCommand.class)
                .add(ListAclsCommand.class)
                .add(SetQuotaCommand.class)
                .add(ListQuotasCommand.class)
                .add(DeleteQuotaCommand.class)
                .add(SetTenantCommand.class)
                .add(ListTenantsCommand.class)
                .add(DeleteTenantCommand.class)
                .add(SetIssuerCommand.class)
                .add(ListIssuersCommand.class)
                .add(DeleteIssuerCommand.class)
                .add(CheckTokenCommand.class)
                .add(DescribeSecurityCommand.class)
                .add(SetSecurityModeCommand.class)
                .add(AuditCommand.class)
                .add(ImportKafkaCommand.class)
                .add(ImportRabbitMqCommand.class)
                .add(PromoteCommand.class)
                .add(FinalizeUpgradeCommand.class)
                .add(AdoptStoreCommand.class)
                .add(ProfileCommand.class)
                .add(GenerateCompletion.class);
    }
}
