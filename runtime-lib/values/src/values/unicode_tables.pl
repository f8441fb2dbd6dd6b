#!/usr/bin/env perl
# Writes unicode_tables.hpp from the Unicode Character Database that comes with Perl:
#
#   perl unicode_tables.pl >unicode_tables.hpp
use strict;
use warnings;
use Text::Wrap;
use Unicode::UCD qw(prop_invlist prop_invmap);

# Prints a table. %offsets maps each of its code points to what a case mapping adds, or to 0.
sub print_table {
    my ($name, %offsets) = @_;
    my @runs;
    for my $point (sort { $a <=> $b } keys %offsets) {
        my $run = $runs[-1];
        my $gap = $run ? $point - $run->{last} : 0;
        if ($run && $run->{offset} == $offsets{$point} &&
            ($run->{first} == $run->{last} ? $gap <= 2 : $gap == $run->{step})) {
            @$run{qw(last step)} = ($point, $gap);
        } else {
            push @runs, {first => $point, last => $point, step => 1, offset => $offsets{$point}};
        }
    }
    my @texts = map {
        my $rest = $_->{offset} ? ",$_->{step},$_->{offset}" : $_->{step} > 1 ? ",$_->{step}" : "";
        sprintf "{0x%X,0x%X%s},", $_->{first}, $_->{last}, $rest;
    } @runs;
    local ($Text::Wrap::columns, $Text::Wrap::unexpand) = (101, 0);
    print "constexpr Run ${name}[] = {\n", wrap("    ", "    ", @texts), "\n};\n";
}

sub class_of {
    my @bounds = prop_invlist(shift);
    return map { map { $_ => 0 } $bounds[2 * $_] .. $bounds[2 * $_ + 1] - 1 } 0 .. @bounds / 2 - 1;
}

sub mapping_of {
    my ($starts, $targets) = prop_invmap(shift);
    return map {
        my $offset = $targets->[$_] - $starts->[$_];
        map { $_ => $offset } $starts->[$_] .. $starts->[$_ + 1] - 1;
    } grep { $targets->[$_] != 0 } 0 .. $#$starts;
}

my $version = Unicode::UCD::UnicodeVersion();
print <<"TEXT";
// Character classes and simple case mappings of Unicode $version. Written by unicode_tables.pl.
#pragma once

namespace janus::characters::tables {

/// Every `step`th code point from `first` to `last`. The runs of a table are in ascending order.
struct Run {
    char32_t first;
    char32_t last;
    char32_t step = 1;
    int offset = 0; ///< What a case mapping adds to these code points.
};

// clang-format off
TEXT
print_table("alphabetic", class_of("Alphabetic"));
print_table("numeric", class_of("General_Category=Number"));
print_table("uppercase", class_of("Uppercase"));
print_table("lowercase", class_of("Lowercase"));
print_table("to_uppercase", mapping_of("Simple_Uppercase_Mapping"));
print_table("to_lowercase", mapping_of("Simple_Lowercase_Mapping"));
print "// clang-format on\n\n} // namespace janus::characters::tables\n";
