package io.gq.kafka.group;

import static io.gq.kafka.group.GroupFields.bytes;
import static io.gq.kafka.group.GroupFields.orNull;

import io.gq.core.service.GroupView;
import io.gq.core.service.KafkaGroupService;
import io.gq.kafka.api.AuthorizedOperations;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** ListGroups, DescribeGroups and DeleteGroups. */
record GroupAdminHandlers(KafkaGroupService groups, AuthorizedOperations operations) {

    /** Earlier versions of DescribeGroups report a missing group as dead, without an error. */
    private static final int NOT_FOUND_VERSION = 6;

    CompletableFuture<ListGroupsResponseData> list(RequestContext context, ListGroupsRequestData request) {
        Predicate<String> states = filter(request.statesFilter());
        Predicate<String> types = filter(request.typesFilter());
        return groups.listRecentlyLed(context.principal())
                .thenApply(all -> new ListGroupsResponseData()
                        .setGroups(all.stream()
                                .map(group -> new ListedGroup()
                                        .setGroupId(group.name())
                                        .setProtocolType(group.protocolType())
                                        .setGroupState(GroupFields.state(group))
                                        .setGroupType(GroupFields.type(group.type())))
                                .filter(group -> states.test(group.groupState()) && types.test(group.groupType()))
                                .toList()));
    }

    private static Predicate<String> filter(List<String> values) {
        Set<String> accepted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        values.forEach(value -> accepted.add(value.strip()));
        return value -> accepted.isEmpty() || accepted.contains(value);
    }

    CompletableFuture<DescribeGroupsResponseData> describeClassic(
            RequestContext context, DescribeGroupsRequestData request) {
        return Futures.each(
                        new LinkedHashSet<>(request.groups()),
                        id -> groups.describe(context.principal(), id)
                                .thenApply(GroupAdminHandlers::described)
                                .thenApply(group -> request.includeAuthorizedOperations()
                                        ? group.setAuthorizedOperations(operations.group(context, id))
                                        : group),
                        (id, failure) -> notDescribed(context, id, failure))
                .thenApply(described -> new DescribeGroupsResponseData().setGroups(described));
    }

    private static DescribedGroup described(GroupView group) {
        GroupFields.requireType(group, GroupView.Type.CLASSIC);
        return new DescribedGroup()
                .setGroupId(group.name())
                .setGroupState(GroupFields.state(group))
                .setProtocolType(group.protocolType())
                .setProtocolData(group.assignor())
                .setMembers(group.members().stream()
                        .map(member -> new DescribedGroupMember()
                                .setMemberId(member.id())
                                .setGroupInstanceId(orNull(member.instance()))
                                .setClientId(member.consumer().clientId())
                                .setClientHost(GroupFields.host(member.consumer()))
                                .setMemberMetadata(bytes(member.metadata()))
                                .setMemberAssignment(bytes(member.assignment())))
                        .toList());
    }

    private static DescribedGroup notDescribed(RequestContext context, String id, Throwable failure) {
        Errors error = KafkaErrors.ofCoordinator(failure);
        boolean missing = error == Errors.GROUP_ID_NOT_FOUND;
        DescribedGroup group = new DescribedGroup().setGroupId(id).setGroupState(missing ? "Dead" : "");
        if (context.version() >= NOT_FOUND_VERSION) {
            return group.setErrorCode(error.code()).setErrorMessage(KafkaErrors.message(failure));
        }
        return missing ? group : group.setErrorCode(error.code());
    }

    CompletableFuture<DeleteGroupsResponseData> delete(RequestContext context, DeleteGroupsRequestData request) {
        return Futures.each(
                        new LinkedHashSet<>(request.groupsNames()),
                        id -> groups.delete(context.principal(), id)
                                .thenApply(done -> new DeletableGroupResult().setGroupId(id)),
                        (id, failure) -> new DeletableGroupResult()
                                .setGroupId(id)
                                .setErrorCode(KafkaErrors.ofCoordinator(failure).code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenApply(results -> {
                    DeleteGroupsResponseData response = new DeleteGroupsResponseData();
                    response.results().addAll(results);
                    return response;
                });
    }
}
