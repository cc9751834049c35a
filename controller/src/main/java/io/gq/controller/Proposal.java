package io.gq.controller;

import io.gq.controller.image.ClusterImage;
import io.gq.proto.v1.ControllerCommand;

/**
 * A command ready to be proposed.
 *
 * @param preview the image as it will be where no other command comes first; what a call that only validates answers from
 */
public record Proposal(ControllerCommand command, ClusterImage preview) {}
